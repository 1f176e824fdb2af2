import { DiskError } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import { stopOnBrokenInvariant, type InvariantError } from '../invariant.ts';
import { formatAddress } from '../net/address.ts';
import { NetError } from '../net/errors.ts';
import type { OutsideConnector } from '../net/outside/connector.ts';
import type { Stack } from '../net/stack.ts';
import { messageOf } from '../thrown.ts';
import { createCli, type CliOptions } from '../wasi/cli.ts';
import { createClocks } from '../wasi/clocks.ts';
import { runCommand, type Outcome } from '../wasi/command/run-command.ts';
import type { Extension, WorldParts } from '../wasi/command/world.ts';
import { createFilesystem } from '../wasi/filesystem.ts';
import type { ClosedFiles } from '../wasi/filesystem/closed-files.ts';
import type { PageChannel } from '../wasi/interfaces/index.ts';
import { loadLayer } from '../wasi/layers.ts';
import type { Outside } from '../wasi/outside.ts';
import type { NativeRunner } from '../wasi/processes/host.ts';
import { refuseOwnInterfaces, type Program } from '../wasi/program.ts';
import { createRandom } from '../wasi/random.ts';
import { createSockets } from '../wasi/sockets.ts';
import type { SteppedClock } from '../wasi/stepped-clock.ts';
import type { Trace } from '../wasi/trace.ts';
import type { ProcessStreams } from '../wasi/stream-questions.ts';
import type { Mounts } from './mounts.ts';
import type { NodeDescription } from '../common/description.ts';
import type { WorkerOutcome } from '../common/protocol.ts';

/** The options of a node that concern wasi:http. */
type HttpOptions = Pick<
  NodeDescription,
  'httpPort' | 'maxInstances' | 'requestsPerInstance' | 'connect' | 'gateway'
>;

/** The parts of one node. They are prepared concurrently. */
export interface NodeParts {
  readonly program: Promise<Program>;
  readonly mounts: Promise<Mounts>;
  readonly stack: Promise<Stack>;
  /** Arguments, environment and standard streams. */
  readonly cli: CliOptions;
  /** Signals for the program, and the state of its terminal. */
  readonly outside?: Outside;
  /** Without it, a component with interfaces of its own is refused. */
  readonly page?: PageChannel | undefined;
  /** The clocks of a server's program. */
  readonly clock?: SteppedClock | undefined;
  /** Written before the program starts: absolute guest path → contents. */
  readonly files: Readonly<Record<string, Uint8Array>>;
  /** Whether they are durable before it starts. A tab that takes over does not write them again. */
  readonly syncsFiles?: boolean | undefined;
  /** Only a node that has named disks, and a worker that a signal can terminate, has this. */
  readonly closedFiles?: ClosedFiles | undefined;
  /** Removed before those are written. */
  readonly staleFiles?: readonly string[];
  /** Ends the program as if it had exited. Its reason is the status. */
  readonly halt?: AbortSignal;
  /** Read back when the program has ended: absolute guest paths of files and directories. */
  readonly outputs: readonly string[];
  /** Shows each call of the program. */
  readonly trace: Trace | undefined;
  /** How a wasi:http program serves and sends requests. */
  readonly http?: HttpOptions;
  /** Connects wasi:http to outside servers without a gateway. */
  readonly direct?: OutsideConnector | undefined;
  /** Only a node of the build runner has these two. */
  readonly processStreams?: ProcessStreams | undefined;
  readonly runNative?: NativeRunner | undefined;
  /** Called right before the program's main(), or when a handler's server listens. */
  onstarted(name: string, ip: string): void;
  /** Called when the program has ended, before its disks and its stack are closed. */
  onended?(outcome: WorkerOutcome): void;
  /** Releases what the parts were made of, after the disks and the stack are closed. Never rejects. */
  close?(): Promise<void>;
}

/** How a node ended and what was read back. */
export interface NodeResult {
  readonly outcome: WorkerOutcome;
  readonly outputs: readonly (readonly [string, Uint8Array])[];
}

/** A program with its disks and its network stack. Any number of nodes can share a thread. */
export interface RunningNode {
  /**
   * Resolves when the node has ended and released everything. After an exit, its disks are written
   * back and its peers have their end-of-file. It never rejects: a failure is an outcome.
   */
  readonly ended: Promise<NodeResult>;
  /**
   * Ends the node as SIGKILL does: none of the program's code runs after this call, dirty data is
   * dropped, and peers see a reset. A commit in flight may still complete. It can be called at any
   * time, also from a store or stream that the program is writing to.
   */
  kill(): void;
}

/**
 * Starts a node. It knows nothing of workers and pages.
 *
 * @param host - for this node alone; it is closed at the node's end.
 * @param prepare - starts to make the parts. The signal is aborted by a kill, and otherwise after
 *   the disks and the stack are closed. What waits or holds something for the node must end then.
 */
export function startNode(host: Host, prepare: (signal: AbortSignal) => NodeParts): RunningNode {
  const life = new AbortController();
  const { signal } = life;
  let mounts: Mounts | undefined;
  let stack: Stack | undefined;
  const abandon = (): void => {
    void stack?.close('kill');
    mounts?.abandon();
  };
  const kill = (): void => {
    if (signal.aborted) return;
    // Before the program's handles are dropped, which would close its sockets in an orderly way.
    abandon();
    life.abort();
  };
  let broken: InvariantError | undefined;
  stopOnBrokenInvariant(host, (error) => {
    broken = error;
    kill();
  });
  const parts = prepare(signal);
  const opened = Promise.allSettled([
    parts.mounts.then((value) => (mounts = value)).then(() => signal.aborted && abandon()),
    parts.stack.then((value) => (stack = value)).then(() => signal.aborted && abandon()),
  ]);
  const run = async (): Promise<NodeResult> => {
    let result = await runToEnd(host, parts, signal).catch(failure);
    await opened;
    // Written back first, so that a peer which sees the end of file can rely on what it was told.
    await mounts?.close().catch((error: unknown) => {
      if (result.outcome.reason !== 'error')
        result = { ...result, outcome: failure(error).outcome };
    });
    await stack?.close('exit');
    await parts.close?.();
    if (signal.aborted) result = { outcome: { reason: 'killed' }, outputs: [] };
    if (broken) result = failure(broken);
    life.abort();
    host.close();
    return result;
  };
  return { ended: run(), kill };
}

/** Runs the program once all parts are there, and reads its outputs. */
async function runToEnd(host: Host, parts: NodeParts, signal: AbortSignal): Promise<NodeResult> {
  const [program, mounts, stack] = await new Promise<[Program, Mounts, Stack]>(
    (resolve, reject) => {
      // Compiling cannot be cancelled.
      signal.addEventListener('abort', reject);
      Promise.all([parts.program, parts.mounts, parts.stack]).then(resolve, reject);
    },
  );
  for (const disk of mounts.disks) {
    // The program may not even notice that it cannot write.
    disk.watchDamage((damage) => parts.cli.stderr.write(line(`backtab: ${damage}`)));
  }
  for (const path of parts.staleFiles ?? []) await mounts.remove(path);
  await mounts.makeMountPoints();
  await mounts.write(parts.files);
  if (parts.syncsFiles === true) await Promise.all(mounts.disks.map((disk) => disk.flush()));
  const { cwd } = parts.cli;
  // A kernel would start in `/` instead.
  if (cwd !== '/' && !(await mounts.isDirectory(cwd)))
    throw new DiskError(
      'ENOENT',
      `the working directory ${cwd} does not exist; create or mount it`,
    );
  const address = stack.address('ipv4');
  const ip = address === undefined ? '' : formatAddress(address);
  const onstarted = (): void => {
    signal.throwIfAborted();
    parts.onstarted(stack.name ?? '', ip);
  };
  const world = {
    ...createCli(parts.cli, parts.outside),
    ...createClocks(host, parts.outside, parts.clock, parts.processStreams),
    ...createRandom(host),
    ...createFilesystem({ host, mounts: mounts.all, closedFiles: parts.closedFiles }),
    ...createSockets(stack),
  };
  const { halt } = parts;
  const end = halt ? AbortSignal.any([signal, halt]) : signal;
  let ended: Outcome;
  try {
    ended = await runProgram(program, world, { ...parts, stack, signal: end, onstarted });
  } catch (error) {
    if (halt?.aborted !== true || error !== halt.reason) throw error;
    ended = { kind: 'exit', status: Number(error) };
  }
  parts.outside?.noteEnd();
  const outcome = describe(ended);
  parts.onended?.(outcome);
  return { outcome, outputs: await mounts.read(parts.outputs) };
}

/** Serves a handler, or runs a command. */
async function runProgram(
  program: Program,
  world: WorldParts,
  parts: Pick<
    NodeParts,
    'cli' | 'outside' | 'trace' | 'http' | 'direct' | 'clock' | 'runNative' | 'page' | 'closedFiles'
  > & {
    readonly stack: Stack;
    readonly signal: AbortSignal;
    readonly onstarted: () => void;
  },
): Promise<Outcome> {
  const { stack, cli, outside, trace, http = {}, direct, closedFiles, signal, onstarted } = parts;
  const reach = { stack, connect: http.connect, direct };
  if (program.kind === 'component' && program.isHandler) {
    const layer = await loadLayer(stack.host, program.isAsync ? 'http-p3' : 'http');
    const options = { ...http, ...reach, stderr: cli.stderr, outside, trace, signal };
    return layer.serve(program, world, { ...options, onlistening: onstarted });
  }
  const extensionFor = async (command: Program): Promise<Extension | undefined> => {
    if (command.kind !== 'component' || !command.importsHttp) return undefined;
    const layer = await loadLayer(stack.host, command.isAsync ? 'http-p3' : 'http');
    return new layer.HttpExtension(reach);
  };
  const extension = await extensionFor(program);
  if (extension === undefined && reach.connect !== undefined && http.gateway === undefined) {
    throw new Error(
      'the option connect needs the option gateway, because this program does not use wasi:http',
    );
  }
  let page;
  if (parts.page === undefined) refuseOwnInterfaces(program);
  else if (program.kind === 'component' && program.needsPage !== undefined)
    page = await (
      await loadLayer(stack.host, 'interfaces')
    ).linkWithPage(
      program,
      parts.page,
      { clock: stack.host, stderr: cli.stderr, closedFiles },
      signal,
    );
  const streams = page?.crash && createCli({ ...cli, stderr: page.crash.stderr }, outside);
  onstarted();
  return runCommand(
    stack.host,
    program,
    { ...world, ...streams },
    {
      page,
      closedFiles,
      trace,
      extension,
      extensionFor,
      runNative: parts.runNative,
      clock: parts.clock,
      outside,
      signal,
    },
  );
}

function describe(outcome: Outcome): WorkerOutcome {
  if (outcome.kind === 'exit') return { reason: 'exit', status: outcome.status };
  return { reason: 'trap', message: `${outcome.message}\n${outcome.stack}` };
}

function line(text: string): Uint8Array {
  return new TextEncoder().encode(`${text}\n`);
}

function failure(error: unknown): NodeResult {
  const message = messageOf(error);
  const hasCode = error instanceof DiskError || error instanceof NetError;
  return {
    outcome: { reason: 'error', message, ...(hasCode && { code: error.code }) },
    outputs: [],
  };
}
