import { DiskError } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import { formatAddress } from '../net/address.ts';
import { NetError } from '../net/errors.ts';
import type { OutsideConnector } from '../net/outside/connector.ts';
import type { Stack } from '../net/stack.ts';
import { createCli, type CliOptions } from '../wasi/cli.ts';
import { createClocks } from '../wasi/clocks.ts';
import { runCommand, type Outcome } from '../wasi/command/run-command.ts';
import type { Extension, WorldParts } from '../wasi/command/world.ts';
import { createFilesystem } from '../wasi/filesystem.ts';
import { loadLayer } from '../wasi/layers.ts';
import type { Outside } from '../wasi/outside.ts';
import type { Program } from '../wasi/program.ts';
import { createRandom } from '../wasi/random.ts';
import { createSockets } from '../wasi/sockets.ts';
import type { Trace } from '../wasi/trace.ts';
import type { Mounts } from './mounts.ts';
import type { NodeDescription } from '../common/description.ts';
import type { WorkerOutcome } from '../common/protocol.ts';

/** The options of a node that concern wasi:http. */
type HttpOptions = Pick<
  NodeDescription,
  'httpPort' | 'maxInstances' | 'requestsPerInstance' | 'connect' | 'gateway'
>;

/** The parts that one node is made of, each under way; whoever calls has started them together. */
export interface NodeParts {
  readonly host: Host;
  readonly program: Promise<Program>;
  readonly mounts: Promise<Mounts>;
  readonly stack: Promise<Stack>;
  /** Arguments, environment and standard streams. */
  readonly cli: CliOptions;
  /** Signals for the program, and the state of its terminal. */
  readonly outside?: Outside;
  /** Written before the program starts: absolute guest path → contents. */
  readonly files: Readonly<Record<string, Uint8Array>>;
  /** Read back when the program has ended: absolute guest paths of files and directories. */
  readonly outputs: readonly string[];
  /** Shows each call of the program. */
  readonly trace: Trace | undefined;
  /** How a wasi:http program serves and sends requests. */
  readonly http?: HttpOptions;
  /** Connects wasi:http to outside servers without a gateway. */
  readonly direct?: OutsideConnector | undefined;
  /** Called right before the program's main(), or when a handler's server listens. */
  onstarted(name: string, ip: string): void;
}

/** How a node ended and what was read back. */
export interface NodeResult {
  readonly outcome: WorkerOutcome;
  readonly outputs: readonly (readonly [string, Uint8Array])[];
}

/**
 * Runs a program with its disks and a network stack to its end, then writes the disks back, gives the
 * peers their end-of-file and releases everything. Never rejects: whatever goes wrong is an outcome
 * with one sentence.
 *
 * It knows nothing of workers and pages, so it runs in Node too.
 */
export async function runNode(parts: NodeParts): Promise<NodeResult> {
  let outcome: WorkerOutcome;
  let outputs: (readonly [string, Uint8Array])[] = [];
  try {
    const [program, mounts, stack] = await Promise.all([parts.program, parts.mounts, parts.stack]);
    for (const { disk } of mounts.all) {
      // The program may not even notice that it cannot write.
      disk.watchDamage((damage) => parts.cli.stderr.write(line(`backtab: ${damage}`)));
    }
    await mounts.makeMountPoints();
    await mounts.write(parts.files);
    const address = stack.address('ipv4');
    const ip = address === undefined ? '' : formatAddress(address);
    const onstarted = (): void => parts.onstarted(stack.name ?? '', ip);
    const world = {
      ...createCli(parts.cli, parts.outside),
      ...createClocks(parts.host, parts.outside),
      ...createRandom(),
      ...createFilesystem({ mounts: mounts.all }),
      ...createSockets(stack),
    };
    const ended = await runProgram(program, world, { ...parts, stack, onstarted });
    parts.outside?.noteEnd();
    outcome = describe(ended);
    outputs = await mounts.read(parts.outputs);
  } catch (error) {
    outcome = failure(error);
  }
  // Written back first, so that a peer which sees the end of file can rely on what it was told.
  const [mounts] = await Promise.allSettled([parts.mounts]);
  if (mounts.status === 'fulfilled') {
    try {
      await mounts.value.close();
    } catch (error) {
      if (outcome.reason !== 'error') outcome = failure(error);
    }
  }
  const [stack] = await Promise.allSettled([parts.stack]);
  if (stack.status === 'fulfilled') await stack.value.close('exit');
  return { outcome, outputs };
}

/** Serves a handler, or runs a command. */
async function runProgram(
  program: Program,
  world: WorldParts,
  parts: Pick<NodeParts, 'cli' | 'outside' | 'trace' | 'http' | 'direct'> & {
    readonly stack: Stack;
    readonly onstarted: () => void;
  },
): Promise<Outcome> {
  const { stack, cli, outside, trace, http = {}, direct, onstarted } = parts;
  const reach = { stack, connect: http.connect, direct };
  let extension: Extension | undefined;
  if (program.kind === 'component' && (program.isHandler || program.importsHttp)) {
    const layer = await loadLayer(program.isAsync ? 'http-p3' : 'http');
    if (program.isHandler) {
      const options = { ...http, ...reach, stderr: cli.stderr, outside, trace };
      return layer.serve(program, world, { ...options, onlistening: onstarted });
    }
    extension = new layer.HttpExtension(reach);
  } else if (reach.connect !== undefined && http.gateway === undefined) {
    throw new Error(
      'the option connect needs the option gateway, because this program does not use wasi:http',
    );
  }
  onstarted();
  return runCommand(program, world, { trace, extension, outside });
}

function describe(outcome: Outcome): WorkerOutcome {
  if (outcome.kind === 'exit') return { reason: 'exit', status: outcome.status };
  return { reason: 'trap', message: `${outcome.message}\n${outcome.stack}` };
}

function line(text: string): Uint8Array {
  return new TextEncoder().encode(`${text}\n`);
}

function failure(error: unknown): WorkerOutcome {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof DiskError || error instanceof NetError) {
    return { reason: 'error', message, code: error.code };
  }
  return { reason: 'error', message };
}
