/**
 * The modules that the files of the layers get from the worker and from each other, by path.
 * `release/bundling/worker.mjs` replaces this module with one that lists the worker's.
 */
export const sharedModules: Record<string, object> = {};
