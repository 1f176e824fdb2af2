/** Finds server packages, and says what a stack uses of them. */
import type { ExitStatus, SignalName, TCPSocketOpenInfo } from '../index.ts';
import { scriptProblem, urlInError } from '../hosting.ts';
import { codeOf, messageOf } from '../thrown.ts';
import { isForeign, OWN_OPTIONS, specifierOf } from '../common/package-name.ts';
import { hasFileSystem } from './sources.ts';
import { builtin } from '../common/builtin.ts';

/** The members that the servers of all packages have. A package's own types describe the others. */
export interface RunningServer {
  /** The host for clients: an address of this machine in Node.js, and the node's name in a page. */
  readonly host: string;
  /** The port for clients, on `host`. It is 0 for a job or a worker. */
  readonly port: number;
  /** The URL for clients. */
  readonly url: string;
  /** Where other nodes reach the server. */
  readonly node: { readonly name: string; readonly ip: string; readonly port: number };
  /** Resolves when the server has ended. */
  readonly exited: Promise<ExitStatus>;
  /** Opens a TCP connection to the server through its network. */
  connect(): Promise<TCPSocketOpenInfo>;
  /** Captures the server's data. The saved file can be the `seed` of a node. */
  snapshot(): Promise<{
    bytes(): Promise<Uint8Array<ArrayBuffer>>;
    save(location: string | URL): Promise<void>;
  }>;
  /** Sends a signal. Without one, the server crashes. */
  kill(signal?: SignalName): void;
  /** Shuts the server down. */
  stop(): Promise<void>;
}

/** The module of a server package, such as `@backtab/redis`. */
export interface ServerPackage {
  /** Starts a server, and resolves when it is ready. */
  start(options: never): Promise<RunningServer>;
  /** Throws a `TypeError` for an invalid option, without starting anything. */
  validate?(options: never): void;
}

/** A package that has been imported. */
export interface FoundPackage {
  readonly module: ServerPackage;
  /** The path of its module, if it is a file of this machine. */
  readonly file?: string;
}

/**
 * Imports a server package. In a page, that takes an import map.
 *
 * @param beside - A file of the project that has the package. The working directory is tried next, and then
 *   the place of this module, where `npm install --global` and `npx --package` put packages.
 * @throws Error with the cause and the remedy.
 */
export async function importServer(name: string, beside?: string): Promise<FoundPackage> {
  const specifier = specifierOf(name);
  if (!hasFileSystem()) {
    const module = await load(specifier).catch(async (cause: unknown) => {
      const problem = (await scriptProblem(urlInError(cause))) ?? messageOf(cause);
      const remedy = `import it in your page, and pass it in the option "servers" as "${name}"`;
      throw new Error(`${specifier} cannot be imported; ${remedy} (${problem})`, { cause });
    });
    return { module: asPackage(module, specifier) };
  }
  const paths = builtin('node:path');
  const isPath = /^[./]/.test(specifier);
  const first = paths.resolve(beside ?? 'package.json');
  for (const parent of [
    first,
    paths.resolve('package.json'),
    ...(isPath ? [] : [import.meta.url]),
  ]) {
    let file, module;
    try {
      file = builtin('node:module').createRequire(parent).resolve(specifier);
      module = await load(builtin('node:url').pathToFileURL(file).href);
    } catch (cause) {
      // What the package itself cannot import has another code.
      if (codeOf(cause) === 'MODULE_NOT_FOUND') continue;
      throw new Error(`${specifier} cannot be loaded: ${messageOf(cause)}`, { cause });
    }
    return { module: asPackage(module, specifier), file };
  }
  if (isPath) throw new Error(`${specifier}: there is no such file`);
  throw new Error(
    `the package ${specifier} is not installed in ${paths.dirname(first)}; check the name, or add the package to your project`,
  );
}

/** Returns the module of a package that a plan names. @internal */
export function packageOf(
  packages: ReadonlyMap<string, FoundPackage>,
  name: string,
): ServerPackage {
  const { module } = packages.get(name) ?? {};
  if (module === undefined) throw new Error(`the package ${name} is missing`);
  return module;
}

/** Whether a package has an option. Undefined if it does not refuse unknown ones as `defineServer` does. @internal */
export function hasOption(module: ServerPackage, key: string): boolean | undefined {
  const refuses = (name: string): boolean => {
    try {
      // cast: the package checks the options.
      module.validate?.({ [name]: '' } as never);
      return false;
    } catch (error) {
      return messageOf(error).includes(`unknown key "${name}"`);
    }
  };
  if (refuses(key)) return false;
  return refuses('no such option') ? true : undefined;
}

/** Whether a package's option `shared` has a meaning of its own, as it may in one for 0.2.0. @internal */
export function hasOwnShared(name: string, module: ServerPackage): boolean {
  const own: unknown = Reflect.get(Object(Reflect.get(module, 'validate')), OWN_OPTIONS);
  return Array.isArray(own) ? own.includes('shared') : isForeign(name);
}

/** Imports what only the page or the process can resolve. */
export function load(specifier: string): Promise<unknown> {
  return import(/* @vite-ignore */ /* webpackIgnore: true */ specifier);
}

/** @throws Error if the module is not a server package. */
export function asPackage(module: unknown, name: string): ServerPackage {
  // cast: any member of a module can be asked for.
  const members = (module ?? {}) as { start?: unknown; default?: { start?: unknown } | null };
  // Node.js does not find every named export of CommonJS, and under Yarn PnP none of these packages.
  const found = members.start === undefined ? members.default : members;
  if (typeof found?.start !== 'function')
    throw new Error(`${name} is not a server package: it exports no function "start"`);
  // cast: it has the function that all server packages have.
  return found as ServerPackage;
}
