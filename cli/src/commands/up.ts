import {
  hideCredentials,
  namedDisksOf,
  type NodeDescription,
} from '../../../shim/src/nodejs/description.ts';
import { LinePrefixer } from '../client/line-prefixer.ts';
import type { ListeningPort } from '../../../shim/src/nodejs/gateway.ts';
import type { NodeExit, PageConnection, RemoteNode } from '../client/page-connection.ts';
import { Progress } from '../client/progress.ts';
import { publishAll, servePorts } from '../client/publish.ts';
import { copyOutput } from '../client/stdio.ts';
import { parseCluster, type Cluster, type ClusterNode, type Endpoint } from '../cluster.ts';
import { deferred } from '../deferred.ts';
import { ToolError, toolStatus } from '../errors.ts';
import { checkMounts, readGuestFiles } from '../guest-files.ts';
import type { NatsCredentials, SecretFile } from '../nats-credentials.ts';
import { prepareProgram } from '../program.ts';
import { openSession, type AnySession, type RuntimeOptions } from '../runtime.ts';
import { readTextFile } from '../text-file.ts';
import { killNode } from './farewell.ts';
import { catchSignals, signalStatus, wasKilledBy, type ForwardedSignal } from './interruption.ts';

/** The options of `backtab up`. */
export interface UpOptions extends RuntimeOptions {
  /** The packages to trace, all when empty. */
  trace?: string[];
}

/**
 * Runs the nodes of a cluster file; resolves to the tool's exit status.
 *
 * @param secretFile for the nodes with a NATS carrier and no secret of their own
 */
export async function up(
  file: string,
  options: UpOptions,
  credentials: NatsCredentials,
  secretFile: SecretFile | undefined,
): Promise<number> {
  let run: ClusterRun | undefined;
  const interrupted = catchSignals((signal) => run?.signal(signal) ?? false);
  const progress = new Progress(process.stderr);
  const cluster = parseCluster(readTextFile(file), file, (server, ownFile) =>
    credentials.complete(server, ownFile ?? secretFile),
  );
  if (
    secretFile &&
    cluster.nodes.every(({ description }) => typeof description.carrier !== 'object')
  ) {
    throw new ToolError(
      `${secretFile.source} needs a NATS server, but no node of ${file} has one as its "carrier"`,
    );
  }

  const programs = new Map<string, Uint8Array>();
  for (const { path, description } of cluster.nodes) {
    checkMounts(description, options);
    if (!programs.has(path)) programs.set(path, prepareProgram(path));
  }
  const published = new Map<ClusterNode, ListeningPort[]>();
  for (const node of cluster.nodes) {
    published.set(node, await publishAll(node.publish, options.runtime === 'node'));
  }

  const isShared = cluster.nodes.some(
    ({ description }) => namedDisksOf(description).length > 0 || description.faults === true,
  );
  const opening = openSession(options, isShared, progress);
  const running = async () => {
    run = new ClusterRun(cluster, await opening, programs, published, options.trace);
    return run.finished(progress);
  };
  try {
    return await Promise.race([running(), interrupted]);
  } finally {
    progress.clear();
    await run?.stop();
    for (const ports of published.values()) for (const port of ports) port.close();
    const session = await Promise.race([opening, interrupted]).catch(() => undefined);
    if (typeof session === 'object') await session.close();
  }
}

/** The nodes of one cluster while they run. */
class ClusterRun {
  readonly #cluster: Cluster;
  readonly #session: AnySession;
  readonly #programs: ReadonlyMap<string, Uint8Array>;
  readonly #published: ReadonlyMap<ClusterNode, ListeningPort[]>;
  /** Each node's end, by its name; resolves to its exit status. */
  readonly #ends = new Map<string, Promise<number>>();
  readonly #trace: readonly string[] | undefined;
  #firstPage: Promise<PageConnection> | undefined;
  #status = 0;
  readonly #nodes: {
    readonly name: string;
    readonly remote: RemoteNode;
    readonly description: NodeDescription;
  }[] = [];
  // What ends nodes that the tool itself stops is not news.
  #stopped = false;
  #signal: ForwardedSignal | undefined;
  /** Once the nodes have been sent a signal: the status to end with, when they all have. */
  readonly #shutDown = deferred<number>();

  constructor(
    cluster: Cluster,
    session: AnySession,
    programs: ReadonlyMap<string, Uint8Array>,
    published: ReadonlyMap<ClusterNode, ListeningPort[]>,
    trace: readonly string[] | undefined,
  ) {
    this.#cluster = cluster;
    this.#session = session;
    this.#programs = programs;
    this.#published = published;
    this.#trace = trace;
  }

  /** Runs all nodes to their ends. @returns the first status that was not 0, else 0 */
  async finished(progress: Progress): Promise<number> {
    const { nodes, network, faults } = this.#cluster;
    const first = nodes.find(({ tab }) => tab);
    // It also answers what nodes wait for, so it is opened in any case.
    this.#firstPage = this.#session.openPage(first?.name ?? network);
    const page = await this.#firstPage;
    if (faults !== undefined) await page.makeFaults(network, faults);
    progress.clear();
    for (const node of nodes) {
      const ended = this.#run(node, node.tab && node !== first);
      this.#ends.set(node.name, ended);
    }
    await Promise.race([Promise.all(this.#ends.values()), this.#shutDown.promise]);
    return this.#signal === undefined ? this.#status : this.#shutDown.promise;
  }

  /** Sends a signal to the running nodes, and starts no more. @returns whether any is running */
  signal(signal: ForwardedSignal): boolean {
    const running = this.#nodes.filter(({ remote }) => remote.signal(signal));
    if (running.length === 0 || this.#stopped) return false;
    if (this.#signal !== undefined) return true;
    this.#signal = signal;
    const ends = running.map(async ({ name, remote }) => {
      if (wasKilledBy(signal, await remote.exited)) return signalStatus[signal];
      return (await this.#ends.get(name)) ?? 0;
    });
    void Promise.all(ends).then((statuses) => {
      this.#shutDown.resolve(statuses.find((status) => status !== 0) ?? this.#status);
    });
    return true;
  }

  /** Kills what still runs, silently. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(
      this.#nodes.map(({ remote, description }) => killNode(remote, description.carrier)),
    );
  }

  async #run(node: ClusterNode, ownPage: boolean): Promise<number> {
    const prefix = `${node.name} | `;
    let exit: NodeExit;
    try {
      // The other nodes must be on record before this one looks for what it waits for.
      await Promise.resolve();
      for (const endpoint of node.waitFor) await this.#listening(endpoint);
      const page = ownPage ? await this.#session.openPage(node.name) : await this.#firstPage;
      if (!page) throw new ToolError('there is no page');
      const remote = await this.#start(page, node);
      [exit] = await Promise.all([
        remote.exited,
        copyOutput(remote.stdout.pipeThrough(new LinePrefixer(prefix)), process.stdout),
        copyOutput(remote.stderr.pipeThrough(new LinePrefixer(prefix)), process.stderr),
      ]);
      const published = this.#published.get(node) ?? [];
      if (exit.reason === 'exit') await Promise.all(published.map((port) => port.delivered()));
    } catch (error) {
      if (!(error instanceof ToolError)) throw error;
      // A node that was still waiting for its turn.
      if (this.#signal !== undefined) return signalStatus[this.#signal];
      const status = toolStatus.failure;
      exit = { status, reason: 'error', message: error.message, outputs: new Map() };
    }
    const { status, message } = exit;
    if (this.#signal !== undefined && wasKilledBy(this.#signal, exit)) return status;
    if (message !== undefined && !this.#stopped) {
      const text = exit.reason === 'trap' ? `the program trapped: ${message}` : message;
      for (const line of text.trimEnd().split('\n'))
        process.stderr.write(`${prefix}backtab: ${hideCredentials(line)}\n`);
    }
    if (this.#status === 0) this.#status = status;
    return status;
  }

  /** Resolves once a port is listened on. @throws ToolError when its node ends before that */
  async #listening({ host, port }: Endpoint): Promise<void> {
    const page = await this.#firstPage;
    if (!page) throw new ToolError('there is no page');
    const target = this.#cluster.nodes.find(
      ({ name, description }) => name === host || description.ip === host,
    );
    const end = target && this.#ends.get(target.name);
    const gone = end?.then((status) => {
      throw new ToolError(
        `${host} ended with status ${status} before it listened on port ${port}, so this node was not started`,
      );
    });
    // The end may come at any time after the port was seen; that is no error.
    gone?.catch(() => undefined);
    const listening = page.watchListener(this.#cluster.network, host, port);
    await Promise.race(gone ? [listening, gone] : [listening]);
  }

  async #start(page: PageConnection, node: ClusterNode): Promise<RemoteNode> {
    const program = this.#programs.get(node.path);
    if (!program) throw new ToolError(`${node.path} was not prepared`);
    const description = await this.#session.complete(node.description);
    if (this.#signal !== undefined) throw new ToolError('the cluster is shutting down');
    const trace = this.#trace ?? description.trace;
    const remote = page.start(trace ? { ...description, trace } : description, {
      program,
      files: readGuestFiles(node.file, node.dir, ''),
      publish: node.publish,
      trace: (line) => process.stderr.write(`${node.name} | ${line}\n`),
    });
    this.#nodes.push({ name: node.name, remote, description });
    // Nodes of a cluster share this terminal and have no input of their own.
    remote.stdin.close().catch(() => undefined);
    servePorts(remote, node.publish, this.#published.get(node) ?? []);
    return remote;
  }
}
