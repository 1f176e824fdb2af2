import { isBinary, type BinaryData } from '../bytes.ts';
import { concatenate } from '../concatenate.ts';
import { watchForFailure } from './failures.ts';
import { hasBlobs, readSpawnOptions, withBlobsRead } from './spawn-arguments.ts';
import { DEFAULT_NETWORK, type NodeDescription } from '../common/description.ts';
import { isFirefox } from '../disk/store/firefox.ts';
import type { LockHolder } from '../host/locks.ts';
import { messageOf } from '../thrown.ts';
import { platform } from './platform.ts';
import { withReloadHint } from './reload-hint.ts';
import { launcher, type Launcher, type NodeWorker } from './launcher.ts';
import { layerUrls } from './layer-urls.ts';
import { natsModule } from './nats-module.ts';
import { describeNode, readWindowSize, type SpawnOptions } from './options.ts';
import { pagePorts } from './origin-ports.ts';
import { OwnInterfaces } from './own-interfaces.ts';
import { Publications, type PublishedPort, type PublishOptions } from './publish.ts';
import type { Remote } from './remote.ts';
import { spawnShared } from './sharing.ts';
import { SignalWatchdog } from './signal-watchdog.ts';
import { InputWriter, OutputReader } from './streams.ts';
import { launchPooled } from './worker-pool.ts';
import type { FromWorker, ProgramSource, ServerStart, ToWorker } from '../common/protocol.ts';
import { PAGE_LEFT } from '../common/page-left.ts';
import { checkSignalName, withAbsoluteUrls } from '../common/start-options.ts';
import { reportDeath } from '../common/reach.ts';
import { isFatal, signalBit, signalNumbers, type SignalName } from '../common/signals.ts';

/** How a node ended. */
export interface ExitStatus {
  /**
   * The exit status, 0 to 255. It is 134 for a trap, 137 for a kill, 128 plus the number of any
   * other signal that has ended the program, and 125 for an error in backtab.
   */
  readonly status: number;
  /** Whether the program exited, trapped or was killed, or whether backtab failed. */
  readonly reason: 'exit' | 'trap' | 'killed' | 'error';
  /** The cause, with the WebAssembly stack for a trap. It is absent after a normal exit. */
  readonly message?: string;
  /**
   * The errno name of a disk or network error, such as `EBUSY` (the disk is in use) or `EADDRINUSE`
   * (the node's name or address is taken). It is `ERR_PAGE_LEFT` if the page was navigated away, which the
   * page sees when it returns from the back/forward cache.
   */
  readonly code?: string;
  /** The files requested by the option `outputs`, by absolute path. Paths of directories end in `/`. */
  readonly outputs: Readonly<Record<string, Uint8Array>>;
}

/**
 * A running program: a dedicated worker with a name, an address, a disk and standard streams.
 *
 * @typeParam World - The type of the module that `jco types` declares for the component's world.
 */
export interface Node<World = unknown> {
  /** The program's standard input. Close it to signal end of file. */
  readonly stdin: WritableStream<string | BinaryData>;
  /**
   * The program's standard output. It has backpressure: the program blocks if the stream is not
   * read.
   */
  readonly stdout: ReadableStream<Uint8Array<ArrayBuffer>>;
  /** The program's standard error, with the same backpressure. */
  readonly stderr: ReadableStream<Uint8Array<ArrayBuffer>>;
  /** Resolves just before the program enters `main()`. Rejects if the node ends before that. */
  readonly started: Promise<{ readonly name: string; readonly ip: string }>;
  /**
   * Resolves when the node has ended, and never rejects. Its address, name, ports and disks are
   * then free. If it was killed while busy, the browser can keep its disks locked for up to two
   * seconds, and the next user of a disk waits for that.
   */
  readonly exited: Promise<ExitStatus>;
  /**
   * Without a signal, or with `SIGKILL`, ends all processes immediately. Dirty data is not written
   * back, and peers see a reset.
   *
   * Any other signal goes to the program's handler, so that a server can shut down cleanly. A
   * program without a handler gets the default action, so `SIGTERM` ends it, also in an endless loop.
   * `SIGINT` goes to the foreground process group, like Ctrl-C, and other signals go to the first
   * process.
   *
   * @throws TypeError if the name is not that of a signal.
   */
  kill(signal?: SignalName): void;
  /**
   * Changes the size of the `console`, and sends `SIGWINCH` to its foreground process group. It has
   * no effect on a node without one.
   */
  resize(columns: number, rows: number): void;
  /**
   * Forwards a port of this machine to a port of the node, so that ordinary clients can connect. It
   * works only in Node.js, and fails with `ENOTSUP` in a page. The port stays open until the node ends. Connections are reset while the
   * program does not listen.
   *
   * @param port - The port that the program listens on.
   * @param options - Where to listen. The default is a free TCP port of `127.0.0.1`.
   * @throws TypeError if an argument is invalid. The promise rejects if the node has ended, or if
   *   the address cannot be listened on; the error's `code` is then the errno name.
   */
  publish(port: number, options?: PublishOptions): Promise<PublishedPort>;
  /**
   * Resolves to the exports of a component that has WIT interfaces of its own, and no `wasi:cli/run`. Calls run
   * one at a time, in order, and reject when the node ends. For any other program it rejects.
   */
  readonly exports: Promise<Remote<World>>;
}

/**
 * Starts a WASI 0.2 program in a worker of this page, or in a worker thread of Node.js.
 *
 * The page holds the node's network locks, so a killed node's name and ports are free immediately,
 * even if its worker is busy. Closing, reloading or leaving the page kills the node. Only data that
 * the program has passed to `fsync` is then sure to survive.
 *
 * @throws TypeError if an option is invalid. It throws an Error in Node.js before version 24. All
 *   other failures are reported by `exited`.
 */
export function spawn<World = unknown>(options: SpawnOptions): Node<World> {
  const { shared, signal, ...own } = readSpawnOptions(options);
  const node = shared === true ? share({ ...own, imports: undefined }) : spawnOn(own);
  const kill = (): void => node.kill();
  if (signal?.aborted === true) kill();
  signal?.addEventListener('abort', kill);
  void node.exited.then(() => signal?.removeEventListener('abort', kill));
  if (own.isManaged === true) return node;
  const place = { ...own, network: own.network ?? DEFAULT_NETWORK };
  const title = `the node "${own.name ?? programName(own.program)}"`;
  watchForFailure(node, place, title, () => (node instanceof PageNode ? node.lastErrors : ''));
  return node;
}

function share(options: SpawnOptions): Node {
  const { network = DEFAULT_NETWORK } = describeNode(options);
  launcher.check();
  const [source, file] = [programSource(options.program), programName(options.program)];
  // The page's address may have changed by the time of a takeover.
  const program = source.kind === 'url' ? source.url : options.program;
  const own = { ...withAbsoluteUrls(options), program, isManaged: true };
  return spawnShared(own, { network, file, spawn });
}

/** What a node is given that does not get a worker and locks of its own. */
export interface Placement {
  readonly launch: Launcher['launch'];
  readonly locks: LockHolder;
  readonly server: ServerStart;
}

/** As {@link spawn}. */
export function spawnOn(options: SpawnOptions, placement?: Placement): Node {
  const node = describeNode(options);
  launcher.check();
  return new PageNode(options, node, placement);
}

/** How much of standard error is kept for the report of a failure. */
const LAST_ERROR_BYTES = 2048;

class PageNode implements Node {
  readonly stdin: WritableStream<string | BinaryData>;
  readonly stdout: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly stderr: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly started: Promise<{ readonly name: string; readonly ip: string }>;
  readonly exited: Promise<ExitStatus>;
  readonly exports: Node['exports'];

  readonly #interfaces: OwnInterfaces;
  /** The signal that is ending a library. */
  #haltedBy: SignalName | undefined;
  readonly #locks: LockHolder;
  readonly #worker: NodeWorker | undefined;
  readonly #input: InputWriter;
  readonly #outputs: { readonly stdout: OutputReader; readonly stderr: OutputReader };
  readonly #startedResolvers = Promise.withResolvers<{ name: string; ip: string }>();
  readonly #exitedResolvers = Promise.withResolvers<ExitStatus>();
  readonly #trace: SpawnOptions['trace'];
  readonly #progress: SpawnOptions['progress'];
  readonly #relay: SpawnOptions['relay'];
  /** What withdraws the node's requests for ports, by channel. */
  readonly #portRequests = new Map<string, () => void>();
  /** Whether it gets message ports only within this page, as a server does by default for the page's queries. */
  readonly #hasPagePorts: boolean;
  /** Tells other machines that the node is dead; undefined where there are none. */
  #reportDeath: (() => Promise<void>) | undefined;
  readonly #hasConsole: boolean;
  /** Whether a fatal signal ends only the program, and leaves its worker and its dirty data. */
  readonly #halts: boolean;
  /** Undefined once it has been called. */
  #enterRawMode: ((outputOffset: number) => void) | undefined;
  /** The signals that the program wants to be sent: bit n - 1 stands for signal n. */
  #claimedSignals = 0;
  readonly #watchdog = new SignalWatchdog(
    platform.host,
    () => this.#post({ type: 'ping' }),
    (signal) => this.#killBy(signal),
  );
  readonly #publications = new Publications((message) => this.#post(message));
  /** The messages that wait for the first one, while its Blobs are read. */
  #held: ToWorker[] | undefined;
  #lastErrors: Uint8Array = new Uint8Array();
  #ended = false;
  readonly #isServer: boolean;

  constructor(options: SpawnOptions, node: NodeDescription, placement: Placement | undefined) {
    this.#locks = placement?.locks ?? platform.host.locks();
    this.#isServer = placement !== undefined;
    // In Firefox, a round trip through a port takes longer.
    this.#hasPagePorts =
      placement !== undefined &&
      node.carrier === undefined &&
      platform.hasTabs === true &&
      !isFirefox();
    const argv0 = programName(options.program);
    const mounts = node.mounts.map(({ archive, directory, ...mount }) => ({
      ...mount,
      ...(archive !== undefined && { archive: launcher.resolveUrl(archive).href }),
      ...(directory !== undefined && { directory: launcher.resolveUrl(directory).href }),
    }));
    const size = options.console ? readWindowSize('console', options.console) : undefined;
    this.#hasConsole = size !== undefined;
    this.#halts = placement?.server.replaceable !== undefined;
    this.#enterRawMode = options.console?.enterRawMode;
    if ([node, ...mounts].some(({ disk }) => disk !== undefined)) this.#watchdog.allow();
    this.#interfaces = new OwnInterfaces(options.imports, (message, transfer) =>
      this.#post(message, transfer),
    );
    this.exports = this.#interfaces.exports;
    this.#trace = options.trace;
    this.#progress = typeof options.progress === 'function' ? options.progress : undefined;
    this.#relay = options.relay;
    this.started = this.#startedResolvers.promise;
    // Whoever waits only for `exited` must not be told of an unhandled rejection.
    this.started.catch(() => undefined);
    this.exited = this.#exitedResolvers.promise;
    this.#input = new InputWriter(
      (bytes) => this.#post({ type: 'stdin', bytes }, [bytes.buffer]),
      () => this.#post({ type: 'stdin-end' }),
    );
    this.#outputs = { stdout: this.#outputReader('stdout'), stderr: this.#outputReader('stderr') };
    this.stdin = this.#input.writable;
    this.stdout = this.#outputs.stdout.readable;
    this.stderr = this.#outputs.stderr.readable;

    try {
      this.#worker = (placement?.launch ?? launchPooled)(node, options.workerUrl, {
        message: (message) => this.#receive(message),
        failed: (reason) => this.#fail(reason),
        pagehide: () => this.#onPageHide(),
      });
    } catch (error) {
      this.#fail(messageOf(error));
      return;
    }
    const { carrier, network = DEFAULT_NETWORK } = node;
    // Nothing has an address beside a worker that was made of a blob.
    const natsUrl = typeof carrier === 'object' ? natsModule(options.workerUrl) : '';
    if (typeof carrier === 'object') {
      const locks = platform.host.locks();
      this.#reportDeath = () =>
        reportDeath(carrier, { host: platform.host, network, locks, natsUrl });
    }
    const start = ({ program, files }: SpawnOptions): ToWorker => ({
      type: 'start',
      program: programSource(program),
      node: {
        argv0,
        network: DEFAULT_NETWORK,
        ...node,
        mounts,
        ...(this.#hasPagePorts && { carrier: 'auto' }),
      },
      // cast: `spawn` has converted the other forms of bytes.
      files: (files ?? {}) as Record<string, Uint8Array>,
      syncsFiles: options.syncsFiles,
      takesInterfaces: placement === undefined && options.isManaged !== true,
      natsUrl,
      layerUrls: layerUrls(),
      tunnel: options.tunnel,
      relayed: options.relay?.process,
      server: placement?.server,
      console: size && { size, isRaw: this.#enterRawMode === undefined },
    });
    if (!hasBlobs(options)) {
      this.#post(start(options));
      return;
    }
    const held = (this.#held = new Array<ToWorker>());
    withBlobsRead(options)
      .then((read) => {
        this.#held = undefined;
        for (const message of [start(read), ...held]) this.#post(message);
      })
      .catch((error: unknown) =>
        this.#fail(`a Blob in the options cannot be read: ${messageOf(error)}`),
      );
  }

  /** The end of its standard error. */
  get lastErrors(): string {
    return new TextDecoder().decode(this.#lastErrors);
  }

  kill(signal?: SignalName): void {
    const name = checkSignalName(signal);
    if (this.#ended) return;
    if (name !== 'SIGKILL' && (this.#claimedSignals & signalBit(name)) !== 0) {
      this.#post({ type: 'signal', number: signalNumbers[name] });
      if (isFatal(name)) this.#watchdog.watch(name);
    } else if (
      isFatal(name) &&
      (this.#halts || (this.#interfaces.isLibrary && name !== 'SIGKILL'))
    ) {
      // A library has no other way to end with its disks written back.
      if (!this.#halts) this.#haltedBy ??= name;
      this.#post({ type: 'halt', status: 128 + signalNumbers[name] });
      this.#watchdog.watch(name);
    } else if (isFatal(name)) {
      this.#killBy(name);
    }
  }

  resize(columns: number, rows: number): void {
    const size = readWindowSize('size', { columns, rows });
    if (this.#hasConsole) this.#post({ type: 'resize', size });
  }

  publish(port: number, options: PublishOptions = {}): Promise<PublishedPort> {
    return this.#publications.request(port, options);
  }

  /** The page does this itself, since the worker may be too busy to take a message. */
  #killBy(signal: SignalName): void {
    const status = 128 + signalNumbers[signal];
    const message = signal === 'SIGKILL' ? 'killed' : `killed by ${signal}`;
    this.#end({ status, reason: 'killed', message, outputs: {} }, this.#reportDeath);
  }

  #onPageHide(): void {
    // A worker that is frozen in the middle of a transaction locks its disk for every other tab,
    // so it is always ended in this very handler; what it manages to write before is a bonus.
    this.#post({ type: 'flush' });
    this.#end({
      status: 137,
      reason: 'killed',
      message: 'the page was closed or navigated away',
      code: PAGE_LEFT,
      outputs: {},
    });
  }

  #outputReader(stream: 'stdout' | 'stderr'): OutputReader {
    return new OutputReader(
      (bytes) => this.#post({ type: 'credit', stream, bytes }),
      () => this.#post({ type: 'output-closed', stream }),
    );
  }

  #post(message: ToWorker, transfer: Transferable[] = []): void {
    if (this.#held) this.#held.push(message);
    else if (!this.#ended) this.#worker?.post(message, transfer);
  }

  #receive(message: FromWorker): void {
    // What a terminated worker still had under way is not the node's word any more.
    if (this.#ended) return;
    switch (message.type) {
      // A server's slot and the pool have taken these.
      case 'answer':
      case 'leak':
        break;
      case 'started':
        this.#startedResolvers.resolve({ name: message.name, ip: message.ip });
        this.#interfaces.started();
        break;
      case 'interfaces':
        void this.#interfaces.link(message.description);
        break;
      case 'call':
      case 'return':
      case 'throw':
      case 'drop':
        this.#interfaces.receive(message);
        break;
      case 'stdin-credit':
        this.#input.grant(message.bytes);
        break;
      case 'streams':
        this.#relay?.serveStreams(message.port);
        break;
      case 'native-process': {
        const { stdout, stderr } = this.#outputs;
        this.#relay?.executesNative(message.port, [stdout.received, stderr.received]);
        break;
      }
      case 'claims':
        this.#claimedSignals = message.claims.signals;
        if (message.claims.shutdownMs) this.#watchdog.allow(message.claims.shutdownMs);
        if (message.claims.rawTerminal) {
          const enter = this.#enterRawMode;
          this.#enterRawMode = undefined;
          enter?.(this.#outputs.stdout.received);
        }
        break;
      case 'catches':
        this.#watchdog.caught = message.signals;
        break;
      case 'caught':
        this.#watchdog.forget(1 << (message.number - 1));
        break;
      case 'pong':
        this.#watchdog.answered();
        break;
      case 'progress':
        this.#progress?.(message.message);
        break;
      case 'trace':
        this.#trace?.write(message.line);
        break;
      case 'output':
        if (message.stream === 'stderr')
          this.#lastErrors = concatenate([this.#lastErrors, message.bytes]).slice(
            -LAST_ERROR_BYTES,
          );
        this.#outputs[message.stream].push(message.bytes);
        // The user of a library waits only for its calls, and would see no cause.
        if (this.#interfaces.isLibrary && this.#outputs[message.stream].isStuck) {
          console.warn(
            `backtab: a library's calls will block, because nothing reads its ${message.stream}; read node.${message.stream}, or discard it with pipeTo(new WritableStream())`,
          );
        }
        break;
      case 'lock-acquire':
        void this.#locks.acquire(message.name, message.waitMs).then(
          (held) => {
            this.#post({ type: 'lock-result', id: message.id, held });
          },
          (error: unknown) => this.#fail(messageOf(error)),
        );
        break;
      case 'lock-release':
        this.#locks.release(message.name);
        break;
      case 'lock-release-all':
        this.#locks.releaseAll();
        break;
      case 'port-request':
        this.#requestPort(message.channel);
        break;
      case 'port-withdraw':
        this.#withdrawPort(message.channel);
        break;
      case 'published':
        this.#publications.settle(message);
        break;
      case 'ended': {
        const { outcome, signal } = message;
        if (signal !== undefined) this.#relay?.diedOf(signal);
        const outputs = Object.fromEntries(message.outputs);
        if (
          outcome.reason === 'exit' &&
          this.#haltedBy &&
          outcome.status === 128 + signalNumbers[this.#haltedBy]
        ) {
          this.#end({
            ...outcome,
            reason: 'killed',
            message: `killed by ${this.#haltedBy}`,
            outputs,
          });
        } else if (outcome.reason === 'exit') {
          this.#end({ ...outcome, outputs });
        } else if (outcome.reason === 'killed') {
          this.#killBy('SIGKILL');
        } else {
          this.#end({ ...outcome, status: outcome.reason === 'trap' ? 134 : 125, outputs });
        }
        break;
      }
    }
  }

  #requestPort(channel: string): void {
    this.#portRequests.set(channel, () => undefined);
    const ports = this.#hasPagePorts ? pagePorts : this.#worker?.ports;
    const withdraw = ports?.request(channel, (port) => {
      this.#portRequests.delete(channel);
      this.#post({ type: 'port', channel, port }, [port]);
    });
    // The other end may have asked before: then the port has been granted within the request.
    if (withdraw && this.#portRequests.has(channel)) this.#portRequests.set(channel, withdraw);
  }

  #withdrawPort(channel: string): void {
    this.#portRequests.get(channel)?.();
    this.#portRequests.delete(channel);
  }

  #fail(message: string): void {
    this.#end({ status: 125, reason: 'error', message, outputs: {} });
  }

  /**
   * Ends the node once: worker, locks, streams, promises.
   *
   * @param report - what others have to be told before its name is free
   */
  #end(given: ExitStatus, report?: () => Promise<void>): void {
    if (this.#ended) return;
    const { reason, message = '' } = given;
    const mayBeStale = reason === 'error' && platform.hasTabs === true;
    const status = mayBeStale
      ? { ...given, message: withReloadHint(message, this.#isServer) }
      : given;
    this.#ended = true;
    this.#watchdog.stop();
    const terminated = this.#worker?.terminate();
    this.#locks.releaseAll();
    for (const channel of [...this.#portRequests.keys()]) this.#withdrawPort(channel);
    this.#publications.end(status.message ?? 'the program ended');
    this.#interfaces.end(status.message ?? `the program has exited with status ${status.status}`);
    this.#input.close();
    this.#outputs.stdout.end();
    this.#outputs.stderr.end();
    this.#startedResolvers.reject(new Error(status.message ?? 'the program ended'));
    this.#exitedResolvers.resolve(Promise.all([terminated, report?.()]).then(() => status));
  }
}

/** What a program is called by default. */
function programName(program: SpawnOptions['program']): string {
  if (typeof program !== 'string' && !(program instanceof URL)) return 'program';
  const { pathname } = launcher.resolveUrl(program);
  // A regular expression would take quadratic time on a long data: URL, and Firefox gives up on that.
  return pathname.slice(pathname.lastIndexOf('/') + 1) || 'program';
}

/** Where the worker gets its program from. */
function programSource(program: SpawnOptions['program']): ProgramSource {
  if (typeof program === 'string' || program instanceof URL)
    return { kind: 'url', url: launcher.resolveUrl(program).href };
  // cast: `spawn` has converted the other forms of bytes.
  return isBinary(program)
    ? { kind: 'bytes', bytes: program as Uint8Array }
    : { kind: 'adapted', program };
}
