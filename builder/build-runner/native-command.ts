/**
 * A native program that a build's program has executed, such as the shell of `system`. A supervisor runs
 * it (sdk/cross/supervisor.c), and this connects it to the process that stands for it in the node.
 */
import { constants, openSync, rmSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { dirname } from 'node:path';
import type { NativeCommand, NativeStream } from '../../shim/src/tool.ts';
import { messageOf, ToolError } from '../errors.ts';
import { encodeFrame, numberIn, readFrames, textOf, type Frame } from './frames.ts';
import { RemoteProcess } from './remote-process.ts';
import { privateSocketPath } from './socket-path.ts';
import { requireSharedDirectory } from './working-directory.ts';

/** A shell's status for a command that it has found and cannot run, in the form of `waitpid`. */
const CANNOT_RUN = 126 << 8;

/** What a command needs of the client whose program has started it. */
export interface Client {
  /** The numbers of its standard streams that are terminals. */
  readonly terminals: readonly number[];
  /** Asks it for a supervisor, after the output that the program has written before the command. */
  startSupervisor(socketPath: string): Promise<void>;
  report(message: string): Promise<void>;
  /** Says that nothing is left to kill or release. */
  done(): void;
}

const ignore = (): void => undefined;

/** Runs one command, and ends the node's process in the same way. */
export class RunningCommand {
  readonly #process: RemoteProcess;
  readonly #client: Client;
  /** Closes the sockets and pipes. The supervisor then kills what is left of the command. */
  readonly #stop = new AbortController();
  #supervisor: Socket | undefined;
  #hasExited = false;

  constructor(port: MessagePort, client: Client) {
    this.#process = new RemoteProcess(port);
    this.#client = client;
    void this.#process.ended.then(() => this.#hasExited || this.kill());
    void this.#run()
      .catch(async (error: unknown) => {
        if (this.#stop.signal.aborted) return CANNOT_RUN;
        this.kill();
        await client.report(`cannot run a command: ${messageOf(error)}`);
        return CANNOT_RUN;
      })
      .then((status) => this.#process.call('end', status));
  }

  /** Kills the command, and all processes that it has started. */
  kill(): void {
    this.#stop.abort();
    this.#client.done();
  }

  /** Lets the background jobs of a finished command go on after the program's end. */
  release(): void {
    if (this.#hasExited) this.#send('x', 0);
  }

  /** Resolves with the status, in the form of `waitpid`. */
  async #run(): Promise<number> {
    const command = await this.#process.call('describe');
    requireSharedDirectory(textOf(command.cwd));
    const answers = readFrames((this.#supervisor = await this.#connect()));
    const receive = async (): Promise<Frame> => {
      const next = await answers.next();
      if (next.done) throw new ToolError('its supervisor has ended');
      if (next.value.type === '!') throw new ToolError(textOf(next.value.payload));
      return next.value;
    };
    this.#request(command);
    const descriptors = `/proc/${textOf((await receive()).payload)}/fd`;
    const outputs = command.streams.map(({ kind }, fd) => {
      if (kind === 'same-as-stdout') return this.#process.call('close', fd);
      if (kind !== 'other') return Promise.resolve();
      const pipe = this.#openPipe(`${descriptors}/${fd}`, fd === 0);
      return fd === 0 ? Promise.resolve(void this.#copyInput(pipe)) : this.#copyOutput(pipe, fd);
    });
    this.#send('r', 0);
    void this.#forwardSignals();
    const offset = Number(textOf((await receive()).payload));
    const status = numberIn((await receive()).payload);
    const [input] = command.streams;
    if (input?.kind === 'file' && offset !== input.offset) await this.#process.call('seek', offset);
    await Promise.all(outputs);
    this.#hasExited = true;
    // The supervisor hangs up when the last background job has ended.
    void receive().catch(() => this.kill());
    return status;
  }

  async #connect(): Promise<Socket> {
    const { signal } = this.#stop;
    signal.throwIfAborted();
    const path = privateSocketPath();
    const server = createServer();
    try {
      const socket = await new Promise<Socket>((resolve, reject) => {
        signal.addEventListener('abort', reject);
        server.on('error', reject).on('connection', resolve);
        server.listen(path, () => void this.#client.startSupervisor(path));
      });
      return this.#own(socket);
    } finally {
      server.close();
      rmSync(dirname(path), { recursive: true, force: true });
    }
  }

  #request({ path, cwd, args, env, umask, streams }: NativeCommand): void {
    this.#send('p', path);
    this.#send('d', cwd);
    this.#send('m', umask);
    for (const argument of args) this.#send('a', argument);
    for (const variable of env) this.#send('e', variable);
    const [input] = streams;
    if (input?.kind === 'file') {
      this.#send('f', input.path);
      this.#send('o', Buffer.from(String(input.offset)));
    }
    this.#send('s', Buffer.from(streams.map((stream, fd) => this.#letterOf(stream, fd)).join('')));
  }

  #letterOf(stream: NativeStream, fd: number): string {
    const { terminals } = this.#client;
    if (stream.kind === 'inherited') return String(stream.number);
    if (stream.kind === 'terminal') return String(terminals.includes(fd) ? fd : terminals[0]);
    return { closed: 'c', file: 'f', 'same-as-stdout': '=', other: 'p' }[stream.kind];
  }

  #openPipe(path: string, writable: boolean): Socket {
    const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;
    const fd = openSync(path, (writable ? O_WRONLY : O_RDONLY) | O_NONBLOCK);
    return this.#own(new Socket({ fd, writable, readable: !writable }));
  }

  #own(socket: Socket): Socket {
    this.#stop.signal.addEventListener('abort', () => socket.destroy());
    // Whatever reads or writes it gets the same error.
    return socket.on('error', ignore);
  }

  async #copyInput(pipe: Socket): Promise<void> {
    for (let error; !error;) {
      const bytes = await this.#process.call('read').catch(ignore);
      if (!bytes?.length) break;
      error = await new Promise((written) => pipe.write(bytes, written));
    }
    pipe.destroy();
    // Its writer must learn that the command reads no more.
    await this.#process.call('close', 0);
  }

  async #copyOutput(pipe: Socket, fd: number): Promise<void> {
    void this.#process.call('hungUp', fd).then(() => pipe.destroy());
    try {
      for await (const bytes of pipe) {
        if (bytes instanceof Uint8Array) await this.#process.call('write', fd, bytes);
      }
    } catch {
      // The command's next write fails.
    }
    await this.#process.call('close', fd);
  }

  async #forwardSignals(): Promise<void> {
    for (;;) this.#send('k', await this.#process.call('nextSignal'));
  }

  #send(type: string, payload: Uint8Array | number): void {
    this.#supervisor?.write(encodeFrame(type, payload));
  }
}
