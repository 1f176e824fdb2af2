import { unfaked } from './unfaked.ts';

/** The engine's `queueMicrotask`. Microtasks run in a fixed order, so they need no host. */
export const microtask = unfaked('queueMicrotask', queueMicrotask);
