// @ts-check
import { relative, resolve } from 'node:path';

const sources = resolve(import.meta.dirname, '../../shim/src');

/**
 * Leaves entry points of the package `backtab` out of a bundle, which imports them by name instead.
 *
 * @param {Readonly<Record<string, string>>} names the name of each, by its path from shim/src
 * @returns {import('esbuild').Plugin}
 */
export function externalLibrary(names) {
  return {
    name: 'external-library',
    setup({ onResolve }) {
      onResolve({ filter: /\/index\.ts$/ }, ({ path, resolveDir }) => {
        const name = names[relative(sources, resolve(resolveDir, path)).replaceAll('\\', '/')];
        return name === undefined ? undefined : { path: name, external: true };
      });
    },
  };
}
