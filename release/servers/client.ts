/** Builds a package's client as a file of its own, which is loaded on first use, and its driver for Drizzle. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { bundle } from '../bundling/bundle.ts';
import { writeNotices } from '../bundling/notices.mjs';

/** The licenses of the libraries in the client, until they become part of the package's notices. */
export const CLIENT_NOTICES = 'client-notices.txt';

/** Makes `import('./client.ts')` in the build `file` load another file, which it builds with the same options. */
export function separateClient(directory: string, file: string, options: BuildOptions): Plugin {
  const isForPages = !file.startsWith('node.');
  const name = isForPages ? 'client.js' : `client-${file}`;
  const build = async (entry: string): Promise<void> => {
    // All builds for pages have the same client.
    if (isForPages && file !== 'index.js') return;
    const result = await bundle({
      ...options,
      entryPoints: [entry],
      outfile: join(directory, name),
      plugins: [],
      alias: {
        'backtab/server': join(import.meta.dirname, 'client-runtime.ts'),
        ...(!isForPages && { buffer: 'node:buffer' }),
      },
      ...(isForPages && { minify: true, inject: [join(import.meta.dirname, 'buffer.ts')] }),
    });
    // That one has all libraries.
    if (!isForPages) return;
    const notices = join(directory, CLIENT_NOTICES);
    writeNotices([result], notices);
    // Its package has no license file.
    const license = readFileSync(
      join(import.meta.dirname, 'node-redis-license.txt'),
      'utf8',
    ).trim();
    writeFileSync(
      notices,
      readFileSync(notices, 'utf8').replace(/^@redis\/client .*/m, `$&\n\n${license}`),
    );
  };
  return {
    name: 'separate-client',
    setup: (plugin) =>
      plugin.onResolve({ filter: /\/client\.ts$/ }, async ({ kind, path, resolveDir }) => {
        if (kind !== 'dynamic-import') return undefined;
        await build(resolve(resolveDir, path));
        return { path: `./${name}`, external: true };
      }),
  };
}

export const hasDrizzle = ({ folder }: Recipe): boolean => existsSync(join(folder, 'drizzle.ts'));

/** Writes the entry `./drizzle`, and returns its export conditions. It uses the project's own Drizzle. */
export async function stageDrizzle({ folder }: Recipe, directory: string): Promise<object> {
  const options = {
    entryPoints: [join(folder, 'drizzle.ts')],
    target: 'es2022',
    external: ['drizzle-orm'],
  };
  await bundle({ ...options, outfile: join(directory, 'drizzle.js') });
  await bundle({ ...options, outfile: join(directory, 'drizzle.cjs'), format: 'cjs' });
  return {
    // Drizzle's classes have different types in its two builds.
    require: { types: './drizzle.d.cts', default: './drizzle.cjs' },
    types: './drizzle.d.ts',
    default: './drizzle.js',
  };
}
