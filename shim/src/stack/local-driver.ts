/** Runs the nodes of a stack on workers of this page, or on threads of this process. */
import { DEFAULT_NETWORK, type NodeDescription } from '../common/description.ts';
import { spawn, type Network, type Node } from '../index.ts';
import { codeOf } from '../thrown.ts';
import { abortable } from '../host/abortable.ts';
import { SHARING } from '../server/takeover.ts';
import type { Endpoint } from './forms.ts';
import { localDisks, runUnlessDone, skipped } from './job-records.ts';
import { packageOf, type FoundPackage, type RunningServer } from './packages.ts';
import { descriptionFor } from './plan.ts';
import type { NodePlan } from './cluster.ts';
import { spawnSeeded } from './seed.ts';
import { failureOf, serverStartOf, spawnServer } from './server-node.ts';
import {
  noticeOf,
  type Driver,
  type Launch,
  type NodeExit,
  type NodeState,
  type Run,
} from './supervisor.ts';

/** How a caller follows a stack, and where its workers come from. */
export interface RunOptions {
  /** Receives what the nodes print, in pieces that need not be whole lines. */
  readonly log?: (text: string, node: string) => void;
  /** Is called when a node's state changes, with the end of its run if that is the cause. */
  readonly onchange?: (node: string, state: NodeState, exit?: NodeExit) => void;
  /** The URL of the package's worker script, as for `spawn`. */
  readonly workerUrl?: URL | string;
  /** Delays each start of a node until its result resolves. @internal */
  readonly beforeStart?: (node: NodePlan) => Promise<unknown> | undefined;
  /** Adapts each start of a shared stack's node to what earlier tabs have done. Undefined skips it. @internal */
  readonly resume?: (
    node: NodePlan,
  ) => (Pick<NodePlan, 'files'> & { isTakeover: boolean }) | undefined;
  /** Is called when the server of a node is ready. @internal */
  readonly onserver?: (node: string, server: RunningServer) => void;
  /** Ends the starts of servers that are not ready yet. @internal */
  readonly killed?: AbortSignal;
  /** Whether the key `restart` also applies after Back. @internal */
  readonly restartsAfterBack?: boolean;
}

/** How many characters of each node's output are kept. */
const KEPT = 65_536;

/** The driver of `up` and of a bundle. */
export class LocalDriver implements Driver<NodePlan> {
  /** The latest server of each node that has one. */
  readonly servers = new Map<string, RunningServer>();
  /** The nodes whose files have changed since the stack started, by name. */
  readonly replaced = new Map<string, NodePlan>();
  readonly restartsAfterBack: boolean | undefined;
  readonly #logs = new Map<string, string>();
  readonly #network: Network;
  readonly #packages: ReadonlyMap<string, FoundPackage>;
  readonly #options: RunOptions;

  constructor(network: Network, packages: ReadonlyMap<string, FoundPackage>, options: RunOptions) {
    this.#network = network;
    this.#packages = packages;
    this.#options = options;
    this.restartsAfterBack = options.restartsAfterBack;
  }

  /** The end of a node's output. */
  logsOf(name: string): string {
    return (this.#logs.get(name) ?? '').slice(-KEPT);
  }

  async launch(original: NodePlan, launch: Launch): Promise<Run> {
    const delay = this.#options.beforeStart?.(original);
    if (delay) await abortable(delay, launch.signal);
    const node = this.replaced.get(original.name) ?? original;
    const disks = localDisks(node.description.network ?? DEFAULT_NETWORK);
    const { resume } = this.#options;
    const resumed = resume?.(node);
    if (resume && !resumed) return skipped('it has finished before the takeover');
    const { files = node.files, isTakeover } = resumed ?? {};
    return await runUnlessDone(node, disks, () =>
      this.#launch({ ...node, files }, launch, isTakeover),
    );
  }

  async #launch(node: NodePlan, launch: Launch, isTakeover?: boolean): Promise<Run> {
    const description = descriptionFor(node, launch);
    if (node.server === undefined) return await this.#program(node, node.program, description);
    const { workerUrl, killed, onserver } = this.#options;
    const module = packageOf(this.#packages, node.server.package);
    // Clients on this machine keep their URL when the server restarts.
    const last = this.servers.get(node.name);
    const publish = last && last.host !== node.name && { host: last.host, hostPort: last.port };
    const run = spawnServer(module, serverStartOf(node, description, launch.expand), {
      ...(workerUrl && { workerUrl }),
      ...(publish && { publish }),
      ...(killed && { [SHARING]: { isTakeover, signal: killed } }),
    });
    run.started.then(
      ({ server }) => {
        this.servers.set(node.name, server);
        onserver?.(node.name, server);
      },
      () => undefined,
    );
    const printed = this.#follow(node.name, run.stdout);
    return { ...run, exited: printed.then(() => run.exited) };
  }

  reserve({ name }: NodePlan, ip: string): void {
    void this.#network.reserve(name, ip);
  }

  waitForListener({ host, port }: Endpoint, signal: AbortSignal): Promise<void> {
    return this.#network.waitForListener(host, port, { signal });
  }

  onchange({ name }: NodePlan, state: NodeState, exit: NodeExit | undefined): void {
    const notice = noticeOf(state, exit);
    if (notice !== undefined) this.#tell(() => this.#options.log?.(`backtab: ${notice}\n`, name));
    this.#tell(() => this.#options.onchange?.(name, state, exit));
  }

  async #program(plan: NodePlan, program: Uint8Array, description: NodeDescription): Promise<Run> {
    const { name, files, seed } = plan;
    const { trace, ...fields } = description;
    const { workerUrl } = this.#options;
    const write = (line: string): void => this.#print(name, `${line}\n`);
    const options = {
      ...{ ...fields, program, files, syncsFiles: this.#options.resume !== undefined },
      isManaged: true,
      ...(workerUrl && { workerUrl }),
      ...(trace && { trace: { packages: trace, write } }),
    };
    const node = seed ? await spawnSeeded(options, seed) : spawn(options);
    node.stdin.close().catch(() => undefined);
    const publishing = publishAll(node, plan);
    const streams = [node.stdout, node.stderr].map((stream) => this.#follow(name, stream));
    return {
      started: publishing.then((failure) =>
        failure ? new Promise<never>(() => undefined) : node.started,
      ),
      exited: Promise.all([publishing, node.exited, ...streams]).then(
        ([failure, exit]) => failure ?? exit,
      ),
      kill: (signal) => node.kill(signal),
    };
  }

  async #follow(name: string, stream: ReadableStream<Uint8Array>): Promise<void> {
    const [reader, decoder] = [stream.getReader(), new TextDecoder()];
    for (let read = await reader.read(); !read.done; read = await reader.read())
      this.#print(name, decoder.decode(read.value, { stream: true }));
  }

  #print(name: string, text: string): void {
    const before = this.#logs.get(name) ?? '';
    this.#logs.set(name, (before.length > 2 * KEPT ? this.logsOf(name) : before) + text);
    this.#tell(() => this.#options.log?.(text, name));
  }

  /** An exception in the caller's function must not stop the supervision. */
  #tell(call: () => void): void {
    queueMicrotask(call);
  }
}

/** Opens a node's ports on this machine. If that fails, it kills the node, and resolves to the failure. */
async function publishAll(node: Node, { publish }: NodePlan): Promise<NodeExit | undefined> {
  try {
    await Promise.all(
      publish.map(({ port, address: host, hostPort, udp }) =>
        node.publish(port, { host, hostPort, udp }),
      ),
    );
  } catch (error) {
    // A page has no such ports. Without a code, the node has ended for a reason of its own.
    if (codeOf(error) === undefined || codeOf(error) === 'ENOTSUP') return undefined;
    node.kill();
    return failureOf(error);
  }
  return undefined;
}
