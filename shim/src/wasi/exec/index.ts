/**
 * The layer for `exec` of a WASI command that backtab's compiler has not linked. The command runs beside
 * the kernel, on streams and files that the system calls of a stand-in process implement.
 * docs/internals/process-reference.md describes it.
 */
import { WitError } from '../../abi/errors.ts';
import type { Host } from '../../host/host.ts';
import { runCommand, type Outcome } from '../command/run-command.ts';
import type { WorldParts } from '../command/world.ts';
import { createClocks } from '../clocks.ts';
import { FilesystemError } from '../filesystem/error.ts';
import type { CommandNode, NativeRunner } from '../processes/host.ts';
import type { Image } from '../processes/image.ts';
import { loadProgram, ProgramError, refuseOwnInterfaces, type Program } from '../program.ts';
import { KernelDescriptor } from './descriptor.ts';
import { nativeProcess } from './native-process.ts';
import { checked, Input, OpenFile, Output } from './open-file.ts';
import { readStrings, workingDirectory } from './process-state.ts';
import { encodeStandIn, type StandInHost } from './stand-in.ts';
import { SystemCalls } from './system-calls.ts';
import { withJoinedPaths, WorkingDirectory } from './working-directory.ts';

const SIGABRT = 6;

/** A shell's status for a command that it has found and cannot run. */
const CANNOT_RUN = 126;

/** Compiles a command. Returns the image that the kernel runs for it, or undefined if it is none. */
export async function loadCommand(
  node: CommandNode,
  file: Uint8Array<ArrayBuffer>,
): Promise<Image | undefined> {
  let program: Program;
  try {
    program = await loadProgram(node.host, file, withJoinedPaths);
    refuseOwnInterfaces(program);
  } catch (error) {
    if (error instanceof ProgramError) return undefined;
    throw error;
  }
  if (program.kind === 'component' && (program.isHandler || program.firstProcess)) return undefined;
  return standIn(node, (calls, opening, end) => runProcess(node, program, calls, opening, end));
}

/** Returns the image that the kernel runs for any native program. */
export function loadNative(node: CommandNode, runNative: NativeRunner): Image {
  return standIn(node, async (calls, opening, end) => {
    if ((await opening) < 0) await calls.call('exit_group', CANNOT_RUN);
    else runNative(nativeProcess(calls), end);
  });
}

/** Takes a new process, the result of {@link SystemCalls.open}, and a signal for its end. */
type Begin = (calls: SystemCalls, opening: Promise<number>, end: AbortSignal) => Promise<void>;

function standIn(node: CommandNode, begin: Begin): Image {
  const bytes = encodeStandIn();
  return {
    ...{ bytes, module: new WebAssembly.Module(bytes) },
    imports: (memory) => ({ values: { host: { ...standInHost(node, begin, memory) } } }),
  };
}

function standInHost(node: CommandNode, begin: Begin, memory: () => Uint8Array): StandInHost {
  const processes = new Map<number, SystemCalls>();
  let count = 0;
  return {
    begin() {
      const [number, calls, end] = [++count, new SystemCalls(), new AbortController()];
      processes.set(number, calls);
      const opening = calls.open(node.handleOf, () => {
        processes.delete(number);
        end.abort();
      });
      void begin(calls, opening, end.signal);
      return number;
    },
    next(number, result) {
      const calls = processes.get(number);
      if (calls === undefined) throw new Error('the process of a command has ended');
      return calls.next(memory(), result);
    },
  };
}

/** Runs the command, and ends the process in the same way. */
async function runProcess(
  node: CommandNode,
  program: Program,
  calls: SystemCalls,
  opening: Promise<number>,
  signal: AbortSignal,
): Promise<void> {
  const report = (text: string): Promise<unknown> =>
    new OpenFile(calls, 2).write(new TextEncoder().encode(`${text}\n`), 'position').catch(() => 0);
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  let outcome: Outcome;
  let name = 'a WASI command';
  try {
    checked(await opening);
    const decode = (bytes: Uint8Array): string => decoder.decode(bytes);
    const strings = await readStrings(calls);
    const [args, env] = [strings.args.map(decode), strings.env.map(decode)];
    name = args[0] ?? name;
    const cwd = new WorkingDirectory(decode(await workingDirectory(calls)));
    const world = { ...node.world, ...(await createWorld(node.host, calls, args, env, cwd)) };
    outcome = await runCommand(node.host, program, world, {
      ...{ signal, extension: await node.extensionFor(program) },
      instantiated: (instance) => cwd.setIn(instance),
    });
  } catch (error) {
    if (signal.aborted) return;
    const cause = error instanceof WitError ? JSON.stringify(error.payload) : undefined;
    await report(`cannot run ${name}: ${cause ?? (error instanceof Error ? error.message : '')}`);
    outcome = { kind: 'exit', status: CANNOT_RUN };
  }
  if (outcome.kind === 'trap') {
    const id = await calls.call('getpid');
    await report(`process ${id} (${name}) trapped: ${outcome.message}\n${outcome.stack}`.trimEnd());
    // Rust's panics and C's `abort` are traps, and natively that signal.
    await calls.call('kill', id, SIGABRT);
  }
  await calls.call('exit_group', outcome.kind === 'exit' ? outcome.status : 128 + SIGABRT);
}

/** The interfaces that differ from those of the node's first program. */
async function createWorld(
  host: Host,
  calls: SystemCalls,
  args: readonly string[],
  env: readonly string[],
  cwd: WorkingDirectory,
): Promise<Partial<WorldParts>> {
  const [TCGETS, F_GETFD, O_PATH, AT_FDCWD] = [0x5401, 1, 0x20_0000, -100];
  const terminals: (object | undefined)[] = [];
  for (const fd of [0, 1, 2]) {
    terminals.push((await calls.call('ioctl', fd, TCGETS, { output: 64 })) < 0 ? undefined : {});
    // The command's files must not take the number of a closed stream.
    if ((await calls.call('fcntl64', fd, F_GETFD)) < 0) {
      await calls.call('openat', AT_FDCWD, '/', O_PATH);
    }
  }
  const root = await KernelDescriptor.openRoot(calls, () => cwd.requireKnown());
  const variables = env.flatMap((variable): [string, string][] => {
    const [, key, value = ''] = /^([^=]*)=(.*)$/s.exec(variable) ?? [];
    return key === undefined || key === 'PWD' ? [] : [[key, value]];
  });
  // Go takes its working directory from this.
  if (cwd.path !== '/' || env.some((variable) => variable.startsWith('PWD='))) {
    variables.push(['PWD', cwd.path]);
  }
  return {
    ...createClocks(host),
    'wasi:cli/environment': {
      getArguments: () => args,
      getEnvironment: () => variables,
      initialCwd: () => cwd.tell(),
    },
    'wasi:cli/stdin': { getStdin: () => new Input(new OpenFile(calls, 0), 'position') },
    'wasi:cli/stdout': { getStdout: () => new Output(new OpenFile(calls, 1), 'position') },
    'wasi:cli/stderr': { getStderr: () => new Output(new OpenFile(calls, 2), 'position') },
    'wasi:cli/terminal-stdin': { getTerminalStdin: () => terminals[0] && {} },
    'wasi:cli/terminal-stdout': { getTerminalStdout: () => terminals[1] && {} },
    'wasi:cli/terminal-stderr': { getTerminalStderr: () => terminals[2] && {} },
    'wasi:filesystem/preopens': { getDirectories: () => [[root(), '/']] },
    'wasi:filesystem/types': {
      filesystemErrorCode: (error) => (error instanceof FilesystemError ? error.code : undefined),
    },
  };
}
