/** WASI 0.3, and the asynchronous ABI that it needs. This is the entry of the layer `p3`. */
import type { HostFunction } from '../../abi/async/host-calls.ts';
import { fingerprintOf } from '../../abi/async/signature.ts';
import { Store, type AsyncProgram, type StoreHost } from '../../abi/async/store.ts';
import { importOf, P3 } from '../../abi/link.ts';
import { hostName } from '../../abi/wit.ts';
import { resourceKinds } from '../../generated/lowers.ts';
import { fingerprints } from '../../generated/p3/fingerprints.ts';
import type { World } from '../../generated/world.ts';
import type { Host } from '../../host/host.ts';
import { ProgramError, type ComponentProgram } from '../program.ts';
import type { Trace } from '../trace.ts';
import { createCli } from './cli.ts';
import { createClocks } from './clocks.ts';
import { createFilesystem } from './filesystem.ts';
import type { Pipes } from './pipes.ts';
import { createRandom } from './random.ts';
import { createSockets } from './sockets.ts';
import { CallTracer } from './trace.ts';

/** The objects behind the interfaces of WASI 0.3, by name without version. */
export type Interfaces = Readonly<Record<string, object | undefined>>;

/** What an asynchronous program gets from the run that it is part of. */
export interface AsyncHost extends Pick<StoreHost, 'suspensions' | 'lower' | 'instantiated'> {
  readonly interfaces: Interfaces;
  /** Shows each call of these interfaces. */
  readonly trace?: Trace | undefined;
  /** For a program whose node outlives it. */
  readonly pipes?: Pipes;
}

/** Makes the interfaces of a command over those of WASI 0.2, which must not be traced. */
export function createInterfaces(host: Host, world: World): Interfaces {
  return {
    ...createCli(world),
    ...createClocks(host, world),
    ...createRandom(world),
    ...createFilesystem(world),
    ...createSockets(world),
  };
}

/**
 * Checks that WASI 0.3 has every function that a program imports from it, with the same type.
 *
 * @throws ProgramError for the first that it has not.
 */
export function checkImports({
  instances,
  shims,
}: Pick<AsyncProgram, 'instances' | 'shims'>): void {
  for (const instance of instances) {
    const { imports, exports } = instance.module;
    const definitions = imports.map(({ module, name }) =>
      shims.follow(importOf(instance, module, name)),
    );
    // Such threads block in WASI 0.2 and keep their context in globals; see abi/threads.ts.
    const startsThreads = definitions.some(
      (found) => found.kind === 'thread' && found.table !== undefined,
    );
    const usesSlots = definitions.some(
      (found) => found.kind === 'builtin' && found.name === 'context.get',
    );
    if (startsThreads && !usesSlots && exports.includes('__stack_pointer')) {
      throw new ProgramError(
        'the program combines WASI 0.3 with threads or processes of backtab cc or c++; run its parts as separate nodes',
      );
    }
    for (const definition of definitions) {
      if (definition.kind !== 'host' || !definition.name.includes(`${P3}#`)) continue;
      const [interfaceName = '', functionName = ''] = definition.name.split('#');
      const known = fingerprints[interfaceName]?.[functionName];
      if (known === fingerprintOf(definition.type)) continue;
      const problem =
        known === undefined
          ? ', which WASI 0.3.0 does not have'
          : ' with another type than it has in WASI 0.3.0';
      throw new ProgramError(
        `the program imports ${definition.name}${problem}; rebuild it against the released version of WASI 0.3`,
      );
    }
  }
}

/** Makes a run of a program whose imports were checked. */
export function createStore(program: AsyncProgram, host: AsyncHost): Store {
  const tracer = host.trace && new CallTracer(host.trace);
  return new Store(program, {
    ...host,
    resourceKinds,
    intercept: (name, type, callee) => tracer?.wrap(name, type, callee) ?? callee,
    hostFunction(name, { params }) {
      const fn = hostFunction(host.interfaces, name);
      // The body of an HTTP message ends with its exchange instead.
      const isPipe = params.some(({ kind }) => kind === 'stream') && !name.startsWith('wasi:http/');
      return fn && isPipe && host.pipes ? host.pipes.recording(fn) : fn;
    },
  });
}

/**
 * Runs a command until its `run` has returned.
 *
 * @returns its exit status. Rejects on a trap.
 */
export async function runCommand(store: Store, program: ComponentProgram): Promise<number> {
  await store.instantiate();
  await store.initialize();
  const name = `wasi:cli/run${P3}#run`;
  const result = await store.callLast(program.exports.has(name) ? name : 'wasi:cli/run#run');
  // cast: what `run` returns in either version.
  return (result as { readonly tag: string } | undefined)?.tag === 'ok' ? 0 : 1;
}

function hostFunction(interfaces: Interfaces, name: string): HostFunction | undefined {
  const [interfaceName = '', functionName] = name.split(`${P3}#`);
  if (functionName === undefined) return undefined;
  const [, method] = /^\[method\].*\.(.*)$/.exec(functionName) ?? [];
  const key = hostName(method ?? functionName);
  // cast: the generated types give interfaces and resources the functions of the table of fingerprints.
  const invoke = (target: unknown, args: unknown[]): unknown =>
    (target as Record<string, HostFunction | undefined>)[key]?.(...args);
  if (method !== undefined) return (self, ...args) => invoke(self, args);
  const target = interfaces[interfaceName];
  if (target === undefined || !(key in target)) {
    throw new ProgramError(
      `the program imports ${name}, which backtab does not provide; compose it with a component that does`,
    );
  }
  return (...args) => invoke(target, args);
}
