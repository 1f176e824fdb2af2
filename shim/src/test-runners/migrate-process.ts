/** The process that calls a function in `migrate`. Its argument is a {@link Job}, as JSON. */
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { exitOnUncaughtException, finish } from '../nodejs/exit.ts';
import type { MigratedServer, Origin } from './configuration.ts';
import { loadedModules } from './loaded-modules.ts';
import { callsOf } from './migrate-function.ts';

/** What the pool asks for. */
interface Job {
  readonly origin: Origin;
  readonly name: string;
  readonly server: MigratedServer;
  /** For `reuse`, the file that gets the paths of the modules that were loaded, as JSON. */
  readonly modulesFile?: string;
}

async function load(origin: Origin): Promise<unknown> {
  if (origin.runner === 'vitest') {
    // cast: what is used of vitest/node.
    const vitest = (await import(pathToFileURL(origin.module).href)) as {
      createVitest(mode: 'test', options: object): Promise<unknown>;
    };
    return await vitest.createVitest('test', {
      ...origin.options,
      watch: false,
      api: false,
      ui: false,
    });
  }
  if (origin.runner === 'node' || origin.module === undefined)
    return await import(pathToFileURL(origin.key).href);
  // cast: what is used of jest-config, which also loads TypeScript and calls a function.
  const jest = createRequire(import.meta.url)(origin.module) as {
    readConfig(argv: object, file: string): Promise<unknown>;
  };
  return await jest.readConfig({}, origin.key);
}

exitOnUncaughtException();
// cast: the pool has written it.
const { origin, name, server, modulesFile } = JSON.parse(String(process.argv.pop())) as Job;
// The function may end the process itself.
process.once('exit', () => {
  try {
    if (modulesFile !== undefined) writeFileSync(modulesFile, JSON.stringify(loadedModules()));
  } catch {
    // The data is then not kept.
  }
});
const calls = callsOf(origin.key);
try {
  // Only the call matters, and a file that makes it need not be a whole configuration.
  await load(origin).catch((error: unknown) => {
    if (calls.length === 0) throw error;
  });
  // The runner may have evaluated the configuration several times.
  const migrate = calls[origin.index % calls.length]?.[name]?.migrate;
  if (typeof migrate !== 'function')
    throw new Error(
      'the configuration lacked this function when it was loaded again; make migrate a command',
    );
  await migrate(server);
} catch (error) {
  // The pool quotes the last lines, where a driver's error has its members.
  for (let each = error; each !== undefined; each = each instanceof Error ? each.cause : undefined)
    console.error(
      each instanceof Error ? each.stack?.replace(/((\n +at .*){3})(\n +at .*)+/, '$1') : each,
    );
  process.exitCode = 1;
}
// The function need not close its connections.
process.stderr.write('', () => finish(Number(process.exitCode ?? 0)));
