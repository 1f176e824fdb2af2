import type { Plugin } from 'esbuild';

/** Leaves entry points of the package `backtab` out of a bundle, which imports them by name instead. */
export function externalLibrary(names: Readonly<Record<string, string>>): Plugin;
