/** Shares a program that `spawn` starts. */
import type { Node, PublishOptions, SignalName, SpawnOptions } from '../index.ts';
import { Backlog } from './backlog.ts';
import { Handle } from './handle.ts';
import {
  addressOf,
  contractOf,
  digestOf,
  disksOf,
  filesInMemory,
  nameFrom,
  nodeLock,
  temporaryRoot,
} from './identity.ts';
import type { Address, Run, RunContext, Runtime, Service } from './service.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** How much output waits for a handle's reader. A tab that does not read must not block the program. */
const UNREAD_BYTES = 1 << 20;

/** What `spawn` supplies. */
export interface NodeSource {
  readonly network: string;
  /** The name of the program's file. */
  readonly file: string;
  readonly spawn: (options: SpawnOptions) => Node;
}

/** Returns a handle of the program. Its `kill` takes only a valid name. */
export function shareNode(
  runtime: Runtime,
  options: SpawnOptions,
  source: NodeSource,
): Omit<Node, 'exports'> {
  const [stdout, stderr] = [new Output(), new Output()];
  const handle = new Handle(runtime, serviceOf(options, source), {
    // cast: a program prints bytes. A reader may transfer its copy.
    output: (stream, chunk) =>
      (stream === 'stdout' ? stdout : stderr).push(new Uint8Array(chunk as Bytes)),
  });
  void handle.exited.then(() => [stdout, stderr].forEach((each) => each.end()));
  const close = (): void => handle.tell('close');
  return {
    stdin: new WritableStream({
      write: (bytes) => handle.call('write', bytes),
      close,
      abort: close,
    }),
    stdout: stdout.readable,
    stderr: stderr.readable,
    started: handle.start(),
    exited: handle.exited,
    kill(signal) {
      if (signal !== 'SIGKILL') handle.tell('signal', signal);
      else void handle.release({ status: 137, reason: 'killed', message: 'killed', outputs: {} });
    },
    resize: (columns, rows) => handle.tell('resize', columns, rows),
    publish: (port, where) => handle.call('publish', port, where),
  };
}

function serviceOf(options: SpawnOptions, { network, file, spawn }: NodeSource): Service<Address> {
  const disk = disksOf(options);
  const chosen = options.name ?? disk[0];
  const name = chosen ?? nameFrom(file.replace(/\.wasm$/, ''));
  const ip = options.ip ?? addressOf(name);
  const { program, args } = options;
  return {
    title: `the shared program "${name}"`,
    network,
    lock: nodeLock(network, name),
    // Without a name, only its command tells two programs apart.
    contract: contractOf({ disk, ip, ...(chosen === undefined && { program, args }) }),
    settings: digestOf({ ...options, console: undefined }),
    addresses: () => [{ name, ip }],
    run(context) {
      const placed = {
        ...options,
        ...temporaryRoot(name, options, context.temporaryDisk),
        name,
        ip,
      };
      const files = context.hasNote('started') && { files: filesInMemory(placed, options.files) };
      return follow(
        spawn({ ...placed, ...files, syncsFiles: true, signal: context.signal }),
        context,
      );
    },
  };
}

async function follow(
  node: Node,
  { print, note, hasNote }: RunContext<Address>,
): Promise<Run<Address>> {
  const printed = (['stdout', 'stderr'] as const).map((stream) =>
    node[stream].pipeTo(new WritableStream({ write: (bytes) => print(stream, bytes) })),
  );
  const exited = Promise.all(printed).then(() => node.exited);
  const address = await node.started.catch(async () => {
    const { message, code } = await exited;
    throw Object.assign(new Error(message), { code });
  });
  note('started');
  const input = node.stdin.getWriter();
  const close = (): void => {
    note('input-closed');
    input.close().catch(() => undefined);
  };
  if (hasNote('input-closed')) close();
  return {
    view: () => address,
    exited,
    methods: {
      write: (bytes: Bytes) => input.write(bytes),
      close,
      signal: (signal: SignalName) => node.kill(signal),
      resize: (columns: number, rows: number) => node.resize(columns, rows),
      publish: (port: number, where?: PublishOptions) => node.publish(port, where),
    },
    stop() {
      node.kill();
      return exited;
    },
  };
}

/** A handle's copy of an output stream. */
class Output {
  readonly #unread = new Backlog<Bytes>(UNREAD_BYTES);
  #hasEnded = false;
  #wake: (() => void) | undefined;

  readonly readable = new ReadableStream<Bytes>(
    {
      pull: async (controller) => {
        if (this.#unread.chunks.length === 0 && !this.#hasEnded)
          await new Promise<void>((resolve) => (this.#wake = resolve));
        const bytes = this.#unread.shift();
        if (bytes === undefined) controller.close();
        else controller.enqueue(bytes);
      },
    },
    { highWaterMark: 0 },
  );

  push(bytes: Bytes): void {
    this.#unread.push(bytes);
    this.#wake?.();
  }

  end(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }
}
