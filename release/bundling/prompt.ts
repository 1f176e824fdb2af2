import { bundle } from './bundle.ts';
import { externalLibrary } from './external-library.mjs';

/**
 * Builds `backtab/prompt`. Its files import each other and the runtime by relative paths, so a page needs no import
 * map. That takes a second build of `backtab/server`.
 */
export async function buildPrompt(outdir: string): ReturnType<typeof bundle> {
  return await bundle({
    outdir,
    entryPoints: {
      prompt: 'shim/src/prompt/index.ts',
      'prompt-session': 'shim/src/prompt/session.ts',
      'prompt-server': 'shim/src/server/index.ts',
    },
    plugins: [
      {
        name: 'lazy-files',
        setup(bundler) {
          const filter = /^\.\/session\.ts$|\/server\/index\.ts$/;
          bundler.onResolve({ filter }, ({ path, kind }) => {
            const file = path.includes('session') ? './prompt-session.js' : './prompt-server.js';
            return kind === 'dynamic-import' ? { path: file, external: true } : undefined;
          });
        },
      },
      externalLibrary({ 'index.ts': './index.js' }),
    ],
  });
}
