/** A node that is driven by messages: makes the parts from the start message, runs the program, reports the end. */
import type { Source } from '../disk/archive/source.ts';
import type { NamedDisks } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import { carrierOver } from '../net/carrier/broadcastchannel.ts';
import type { Reach } from '../net/carrier/reach.ts';
import type { OutsideConnector } from '../net/outside/connector.ts';
import { LoopbackServers } from '../net/loopback.ts';
import { Stack } from '../net/stack.ts';
import { ClosedFiles } from '../wasi/filesystem/closed-files.ts';
import type { PageChannel } from '../wasi/interfaces/index.ts';
import { loadLayer, locateLayers, type LayerUrls } from '../wasi/layers.ts';
import { Outside } from '../wasi/outside.ts';
import { loadProgram, type Program } from '../wasi/program.ts';
import { joinProgram } from '../wasi/processes/split-program.ts';
import type { ClientTap, ServerAnswer, ServerRequest } from '../wasi/server/control.ts';
import { SteppedClock } from '../wasi/stepped-clock.ts';
import { downloadProgram } from './download-program.ts';
import { FaultyParts } from './faulty-parts.ts';
import type { Mounts } from './mounts.ts';
import { openMounts, type DirectoryOpener } from './open-mounts.ts';
import { loadPrecompiled } from './precompiled.ts';
import {
  CONSOLE_WINDOW,
  STREAM_WINDOW,
  type FromWorker,
  type NamedNode,
  type PrepareMessage,
  type ProgramSource,
  type Publication,
  type PublishedMessage,
  type RequestMessage,
  type ServerStart,
  type StartMessage,
  type ToWorker,
} from '../common/protocol.ts';
import { answerProcessQuestions } from '../common/process-questions.ts';
import { reachOf } from '../common/reach.ts';
import { keepArchive } from './archives.ts';
import { serveNativeProcess } from './native-port.ts';
import { RelayedStreams } from './relayed-streams.ts';
import { RemoteLocks } from './remote-locks.ts';
import { RemotePorts } from './remote-ports.ts';
import { startNode, type NodeParts, type RunningNode } from './run-node.ts';
import type { ServerPrograms } from './server-programs.ts';
import { PostedOutput, ReceivedInput } from './streams.ts';

/** What a {@link Publisher} knows of its node. */
export interface PublishedNode {
  readonly host: Host;
  readonly network: string;
  /** Whether fault injection affects the node. */
  readonly hasFaults: boolean;
  /** Returns the node's stack, once it has joined its network. */
  stack(): Stack | undefined;
}

/** Forwards ports of this machine to a node. */
export interface Publisher {
  readonly tap: ClientTap;
  publish(publication: Publication, node: PublishedNode): Promise<PublishedMessage['result']>;
  /** Resolves when the clients have received what the node sent before its end, or have stalled. */
  drained(): Promise<void>;
  /** Frees the TCP ports for another listener. Their connections go on. */
  stopListening(): void;
  /** Closes the ports immediately, and resets the clients that do not have all their data. */
  close(): Promise<void>;
}

/** What differs between the workers of a browser and of Node.js. */
export interface WorkerHost {
  /** Creates the host of a node. */
  readonly createHost: () => Host;
  /** Takes the host of a node that has ended, unless the worker keeps that node for a server. */
  readonly release?: (host: Host) => void;
  readonly disks: (host: Host) => NamedDisks;
  /** Sends a message to the thread that supervises the node. */
  readonly post: (message: FromWorker, transfer?: Transferable[]) => void;
  /** Reads a program from a `file:` URL. */
  readonly readProgram?: (url: string) => Uint8Array<ArrayBuffer>;
  /** Opens an archive at a `file:` URL. */
  readonly openFile?: (url: string, signal: AbortSignal) => Source;
  /** Makes what mounts the directories of one node. */
  readonly directoryOpener?: () => DirectoryOpener;
  /** @param keepsPorts - whether its ports go on listening after `close`, for the next node */
  readonly createPublisher?: (keepsPorts: boolean) => Publisher;
  /** Closes the ports that were kept, and that no node has published again. */
  readonly closeKeptPorts?: () => void;
  /** Makes what connects to these destinations without a gateway. */
  readonly directConnector?: (
    host: Host,
    connect: readonly string[],
    end: AbortSignal,
  ) => OutsideConnector;
}

/** A node under way in this worker. */
export class WorkerNode {
  readonly #shell: WorkerHost;
  /** The supervisor would take a message after `ended` for one of the next node. */
  readonly #post: WorkerHost['post'] = (message, transfer) => {
    if (!this.#hasEnded) this.#shell.post(message, transfer);
  };
  readonly #page: PageChannel = {
    post: this.#post,
    describe: (description) => this.#post({ type: 'interfaces', description }),
  };
  readonly #halt = new AbortController();
  #isEnding = false;
  #hasEnded = false;
  readonly #node: RunningNode;
  readonly #publisher: Publisher | undefined;
  readonly #host: Host;
  /** Only a server's node has one. */
  readonly #clock: SteppedClock | undefined;
  readonly #locks: RemoteLocks;
  readonly #ports = new RemotePorts(this.#post);
  readonly #outside: Outside;
  readonly #stdin: ReceivedInput;
  readonly #outputs: { readonly stdout: PostedOutput; readonly stderr: PostedOutput };
  #mounts: Mounts | undefined;
  /** Undefined until the node has joined its network. */
  #stack: Stack | undefined;
  readonly #published: PublishedNode;
  readonly #layerUrls: LayerUrls;
  readonly #serverPrograms: ServerPrograms;

  constructor(start: StartMessage, shell: WorkerHost, serverPrograms: ServerPrograms) {
    this.#serverPrograms = serverPrograms;
    this.#shell = shell;
    this.#host = shell.createHost();
    this.#clock = start.server && new SteppedClock(this.#host, start.server.clockOffsetMs);
    this.#publisher = shell.createPublisher?.(start.server !== undefined);
    this.#layerUrls = start.layerUrls;
    this.#locks = new RemoteLocks(this.#post, this.#host.locks());
    this.#outside = new Outside(
      this.#host,
      (claims) => {
        if (claims.rawTerminal) this.#outputs.stdout.joinWrites();
        this.#post({ type: 'claims', claims });
      },
      (signals) => this.#post({ type: 'catches', signals }),
    );
    const output = (stream: 'stdout' | 'stderr', window: number): PostedOutput =>
      new PostedOutput((bytes) => {
        this.#post({ type: 'output', stream, bytes }, [bytes.buffer]);
      }, window);
    this.#outputs = {
      stdout: output('stdout', start.console === undefined ? STREAM_WINDOW : CONSOLE_WINDOW),
      stderr: output('stderr', STREAM_WINDOW),
    };
    this.#stdin = new ReceivedInput((bytes) => {
      this.#post({ type: 'stdin-credit', bytes });
    }, STREAM_WINDOW);
    if (start.console !== undefined) this.#outside.resize(start.console.size);
    if (start.console?.isRaw === true) this.#outside.reportRawTerminal();
    locateLayers(this.#host, start.layerUrls);
    const { network, faults: hasFaults = false } = start.node;
    this.#published = { host: this.#host, network, hasFaults, stack: () => this.#stack };
    this.#node = startNode(this.#host, (signal) => this.#prepare(start, signal));
    void this.#node.ended.then((result) => {
      this.#hasEnded = true;
      if (start.server === undefined) shell.release?.(this.#host);
      shell.post({ type: 'ended', ...result, signal: this.#outside.fatalSignal });
    });
  }

  receive(message: Exclude<ToWorker, StartMessage | PrepareMessage | RequestMessage>): void {
    switch (message.type) {
      case 'stdin':
        this.#stdin.push(message.bytes);
        break;
      case 'call':
      case 'return':
      case 'throw':
      case 'drop':
        this.#page.onmessage?.(message);
        break;
      case 'stdin-end':
        this.#stdin.end();
        break;
      case 'signal':
        if (this.#outside.catches(message.number))
          this.#post({ type: 'caught', number: message.number });
        this.#outside.signal(message.number);
        void this.#page.catchUp?.();
        break;
      case 'kill':
        if (message.dropsData === true) this.#mounts?.destroyInMemory();
        this.#node.kill();
        break;
      case 'halt': {
        const halt = (): void => this.#halt.abort(message.status);
        if (this.#page.catchUp) void this.#page.catchUp().then(halt);
        else halt();
        break;
      }
      case 'ping':
        this.#post({ type: 'pong' });
        break;
      case 'resize':
        this.#outside.resize(message.size);
        break;
      case 'credit':
        this.#outputs[message.stream].grant(message.bytes);
        break;
      case 'output-closed':
        this.#outputs[message.stream].close();
        break;
      case 'lock-result':
        this.#locks.settle(message.id, message.held);
        break;
      case 'port':
        this.#ports.settle(message.channel, message.port);
        break;
      case 'publish':
        void this.#publish(message.id, message.publication);
        break;
      case 'flush':
        // Best effort by design: the worker is being ended, nobody is there to be told of a failure.
        for (const disk of this.#mounts?.disks ?? []) disk.flush().catch(() => undefined);
        break;
    }
  }

  /** Carries out a request of a server's package, also after the node's end. */
  async control(request: ServerRequest): Promise<ServerAnswer> {
    // The node's own host loads nothing once it is closed.
    const host = this.#shell.createHost();
    locateLayers(host, this.#layerUrls);
    try {
      const { controlServer } = await loadLayer(host, 'server');
      const [mounts, stack, clock] = [this.#mounts, this.#stack, this.#clock];
      if (!mounts || !stack || !clock) throw new Error('the node has not started');
      const answer = await controlServer(
        { host, mounts, stack, clock, publisher: this.#publisher, hasEnded: this.#hasEnded },
        request,
      );
      return { ...answer, isEnding: this.#isEnding };
    } finally {
      host.close();
    }
  }

  async #publish(id: number, publication: Publication): Promise<void> {
    const result = (await this.#publisher?.publish(publication, this.#published)) ?? {
      message:
        'a page cannot listen on a port of its machine; publish() works in Node.js, and "backtab run --publish" with a browser',
      code: 'ENOTSUP',
    };
    this.#post({ type: 'published', id, result });
  }

  #prepare(start: StartMessage, signal: AbortSignal): NodeParts {
    const { program, node, files, syncsFiles, natsUrl, tunnel, relayed, server } = start;
    const host = this.#host;
    signal.addEventListener('abort', () => {
      this.#locks.releaseAll();
      void this.#publisher?.close();
    });
    const { trace, network } = node;
    const tell = (message: string): void => {
      const { stderr } = this.#outputs;
      const line = new TextEncoder().encode(`${message}\n`);
      if ((stderr.room() ?? 0) >= line.length) stderr.write(line);
    };
    // The console of a worker is invisible on the command line.
    const warn = (message: string): void => {
      console.warn(message);
      tell(message);
    };
    const reaching = reachOf(node.carrier ?? 'broadcastchannel', {
      ...{ host, network, natsUrl },
      locks: this.#locks,
      broker: this.#ports,
      warn,
    });
    // Whatever comes of it, joining tells.
    const carrierOrNone = reaching.then(
      ({ carrier }) => carrier,
      () => carrierOver(host),
    );
    const faulty =
      node.faults === true
        ? carrierOrNone.then((carrier) => FaultyParts.create(host, network, carrier, signal))
        : Promise.resolve(undefined);
    const progress = (message: string): void => this.#post({ type: 'progress', message });
    const { openFile } = this.#shell;
    const disks = this.#shell.disks(host);
    const openDirectory = this.#shell.directoryOpener?.();
    const streams = { stdin: this.#stdin, ...this.#outputs };
    const processStreams =
      relayed &&
      new RelayedStreams(streams, relayed, (port) => this.#post({ type: 'streams', port }, [port]));
    const { frozen, checkpoints } = server ?? {};
    const mounting = {
      host,
      frozen,
      disks,
      openFile,
      openDirectory,
      signal,
      progress,
      warn,
      isServer: server !== undefined,
    };
    return {
      program: server
        ? this.#fetchServer(program, server, signal)
        : fetchProgram(host, program, this.#shell, signal),
      mounts: faulty.then(
        async (faults) =>
          (this.#mounts = await openMounts(node, { ...mounting, checkpoints }, faults)),
      ),
      stack: faulty.then((faults) => this.#join(node, reaching, tunnel, tell, faults)),
      cli: {
        args: [node.argv0, ...node.args],
        // The kernel takes its host name from this variable, which containers have, too.
        env: Object.entries({
          ...(node.name !== undefined && { HOSTNAME: node.name }),
          ...node.env,
        }),
        cwd: relayed?.cwd ?? node.cwd ?? '/',
        ...(processStreams?.adapted ?? streams),
        terminals: node.terminal,
      },
      outside: this.#outside,
      clock: this.#clock,
      trace: trace && {
        packages: trace,
        clock: host,
        write: (line) => this.#post({ type: 'trace', line }),
      },
      ...server?.replaceable,
      halt: this.#halt.signal,
      page: start.takesInterfaces === true ? this.#page : undefined,
      files,
      syncsFiles,
      closedFiles: [node, ...node.mounts].some(({ disk }) => disk !== undefined)
        ? new ClosedFiles(host)
        : undefined,
      outputs: node.outputs,
      http: node,
      direct: this.#shell.directConnector?.(host, node.connect ?? [], signal),
      processStreams,
      runNative: relayed?.mayRunNative
        ? (process, ended) => {
            const port = serveNativeProcess(process, ended);
            this.#post({ type: 'native-process', port }, [port]);
          }
        : undefined,
      onstarted: (name, ip) => {
        answerProcessQuestions(host, network, name, () => this.#outside.listProcesses(), signal);
        this.#post({ type: 'started', name, ip });
      },
      onended: () => (this.#isEnding = true),
      close: async () => {
        await this.#publisher?.drained();
        await this.#publisher?.close();
        await reaching.then((reach) => reach.close()).catch(() => undefined);
      },
    };
  }

  #fetchServer(
    source: ProgramSource,
    { split }: ServerStart,
    signal: AbortSignal,
  ): Promise<Program> {
    const [host, shell] = [this.#host, this.#shell];
    if (source.kind !== 'url') return fetchProgram(host, source, shell, signal);
    const { url } = source;
    return this.#serverPrograms.take(url, () =>
      split && shell.readProgram
        ? joinProgram(host, split, shell.readProgram.bind(undefined, url))
        : fetchProgram(host, source, shell, signal),
    );
  }

  async #join(
    node: NamedNode,
    reaching: Promise<Reach>,
    tunnel: string | undefined,
    tell: (message: string) => void,
    faults?: FaultyParts,
  ): Promise<Stack> {
    const { network, name, ip, domain, clusterSite, policy, gateway, connect = [] } = node;
    const { carrier, locks } = await reaching;
    const stack = await Stack.create({
      host: this.#host,
      ...{ network, name, ip, domain, clusterSite, policy, tunnel },
      loopback: new LoopbackServers(node.exposeLoopback, tell),
      outside: gateway === undefined ? undefined : { gateway, connect },
      carrier: faults?.carrier ?? carrier,
      locks,
    });
    await faults?.announce();
    this.#stack = stack;
    return stack;
  }
}

/** Loads a program without a node. */
export async function prepareProgram(
  { url, layerUrls, precompiled, standBy }: PrepareMessage,
  shell: WorkerHost,
): Promise<Program> {
  const host = shell.createHost();
  locateLayers(host, layerUrls);
  // The node that needs them tries again, and reports a failure.
  const others = Promise.allSettled(
    standBy
      ? [loadLayer(host, 'server'), ...standBy.images.map((each) => keepArchive(host, each))]
      : [],
  );
  try {
    return (
      (precompiled && (await loadPrecompiled(host, precompiled))) ??
      (await fetchProgram(host, { kind: 'url', url }, shell, new AbortController().signal))
    );
  } finally {
    void others.then(() => host.close());
  }
}

async function fetchProgram(
  host: Host,
  source: ProgramSource,
  shell: WorkerHost,
  signal: AbortSignal,
): Promise<Program> {
  switch (source.kind) {
    case 'bytes':
      // cast: bytes that were posted between threads lie in a buffer of their own, not a shared one.
      return loadProgram(host, source.bytes as Uint8Array<ArrayBuffer>);
    case 'adapted':
      return loadProgram(host, source.program);
    case 'url': {
      if (shell.readProgram && source.url.startsWith('file:')) {
        return loadProgram(host, shell.readProgram(source.url));
      }
      return loadProgram(host, await host.external(downloadProgram(host, source.url, signal)));
    }
  }
}
