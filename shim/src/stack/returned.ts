/**
 * A stack's nodes restart when the visitor returns with Back. The page may also call `up` again then, which
 * replaces that stack.
 */
import type { RunningStack } from './stack.ts';

/** The stacks that were running when their page was left, with the names, addresses and disks that they need. */
const returned = new Map<RunningStack, readonly string[]>();

/** Lets a later start replace this stack, once the page has been left. */
export function yieldAfterBack(stack: RunningStack, resources: readonly string[]): void {
  if (typeof addEventListener !== 'function') return;
  const note = (): void => void returned.set(stack, resources);
  addEventListener('pagehide', note);
  void stack.exited.then(() => {
    removeEventListener('pagehide', note);
    returned.delete(stack);
  });
}

/** Ends the returned stacks that have any of these resources. */
export async function makeWayFor(resources: readonly string[]): Promise<void> {
  for (const [stack, held] of returned) {
    if (held.some((each) => resources.includes(each))) await stack.killAll();
  }
}
