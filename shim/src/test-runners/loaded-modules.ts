/** Finds what a function in `migrate`, or a server that is the user's own module, has imported. */
import { createRequire } from 'node:module';
import { dirname, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isSourceFile } from './caller.ts';

/** The paths of the user's modules in this thread. A lock file stands for those of packages. */
export function loadedModules(): string[] {
  const own = dirname(fileURLToPath(import.meta.url)) + sep;
  const paths = [...Object.keys(createRequire(import.meta.url).cache), ...scriptNames()]
    .map((name) => (name.startsWith('file:///') ? fileURLToPath(name) : name))
    .filter((path) => isAbsolute(path) && !/[\\/]node_modules[\\/]/.test(path))
    .filter((path) => !path.startsWith(own));
  return [...new Set(paths)].filter(isSourceFile).sort();
}

/** Node.js has no list of ES modules, but a new debugger is told of all scripts. */
function scriptNames(): string[] {
  // Bun has them in the cache of `require`.
  if ('bun' in process.versions) return [];
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  const names: string[] = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => names.push(params.url));
  session.post('Debugger.enable');
  session.disconnect();
  return names;
}
