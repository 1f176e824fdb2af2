import type { Host } from './host.ts';

/** State that all parts of one node share, and no other node. It is created at its first use. */
export function perHost<State>(create: (host: Host) => State): (host: Host) => State {
  const states = new WeakMap<Host, State>();
  return (host) => {
    let state = states.get(host);
    if (state === undefined) states.set(host, (state = create(host)));
    return state;
  };
}
