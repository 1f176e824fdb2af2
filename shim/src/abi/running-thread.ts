import { perHost } from '../host/per-host.ts';

/** Tells host functions which thread of a node's program has called them. */
export const runningThreadOf = perHost(() => ({ current: (): number => 1 }));
