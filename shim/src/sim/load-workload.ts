/** Turns the option `workload` into a function. */
import { JsonValue } from '../json.ts';
import { SimulationError } from './error.ts';
import type { SimulationOptions } from './options.ts';
import { isStoreAddress, parseStoreAddress } from './store/address.ts';
import { testStore } from './store/index.ts';
import type { Workload } from './workload.ts';

/** @param servers - the names of the nodes that are not workloads */
export async function loadWorkload(
  given: NonNullable<SimulationOptions['workload']>,
  servers: readonly string[],
): Promise<Workload> {
  if (typeof given === 'function') return (world) => given(world);
  if (typeof given === 'string' && isStoreAddress(given)) {
    const address = parseStoreAddress(given, servers);
    return (world, run) => testStore(world, run, address);
  }
  if (typeof given !== 'string' && !(given instanceof URL)) {
    throw new JsonValue(given, ['workload']).wrong('a function, a module, "redis" or "http"');
  }
  const url = locate(given);
  let exported: unknown;
  try {
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- before any run
    const loaded: unknown = await import(/* webpackIgnore: true */ /* @vite-ignore */ url);
    // cast: any export of a module can be asked for.
    const module = loaded as Record<string, unknown>;
    exported = module['default'] ?? module['workload'];
  } catch (cause) {
    throw new SimulationError(`cannot load the workload ${String(given)}: ${String(cause)}`, {
      cause,
    });
  }
  // cast: only a call shows what a function takes.
  if (typeof exported === 'function') return loadWorkload(exported as () => Promise<void>, servers);
  throw new SimulationError(
    `the workload ${String(given)} exports no function; write "export default async function (world) { … }"`,
  );
}

function locate(module: string | URL): string {
  if (typeof process !== 'object') return new URL(module, location.href).href;
  if (module instanceof URL || /^(file|data):/.test(module)) return String(module);
  if (process.getBuiltinModule('node:fs').existsSync(module)) {
    return process.getBuiltinModule('node:url').pathToFileURL(module).href;
  }
  throw new SimulationError(
    `there is no workload "${module}"; give redis, http, or the path of a JavaScript module`,
  );
}
