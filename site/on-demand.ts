/** How far something is that the demo builds when it is first requested. */
export type BuildState = 'building' | 'failed' | 'built';

/**
 * Returns a function that starts a build if there has been none, and tells its state. It reports a failure
 * once, and then builds again.
 *
 * @param build - resolves to whether it succeeded
 */
export function onDemand(build: () => Promise<boolean>): () => BuildState {
  let state: BuildState | undefined;
  return () => {
    if (state === undefined) {
      state = 'building';
      void build().then((succeeded) => (state = succeeded ? 'built' : 'failed'));
    }
    const current = state;
    if (current === 'failed') state = undefined;
    return current;
  };
}
