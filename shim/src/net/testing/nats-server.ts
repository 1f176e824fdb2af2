import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePorts } from './ports.ts';

const program = fileURLToPath(
  new URL('../../../../.toolchain/nats/usr/sbin/nats-server', import.meta.url),
);

/** Where a server runs. */
export interface Place {
  /** The address that it listens on. */
  readonly host: string;
  /** What comes before its command. */
  readonly launcher: readonly string[];
}

/** A NATS server of this test alone that can be stopped and started again. */
export class NatsServer {
  /** Where browsers and Node reach it. */
  readonly url: string;
  /** Where native programs reach it. */
  readonly nativeUrl: string;
  readonly #directory: string;
  readonly #launcher: readonly string[];
  #process: ChildProcess | undefined;

  private constructor(
    directory: string,
    ports: readonly number[],
    configuration: string,
    { host, launcher }: Place,
  ) {
    const [webSocket = 0, native = 0] = ports;
    this.#directory = directory;
    this.#launcher = launcher;
    this.url = `ws://${host}:${webSocket}`;
    this.nativeUrl = `nats://${host}:${native}`;
    writeFileSync(
      join(directory, 'nats.conf'),
      `listen: "${host}:${native}"
websocket { listen: "${host}:${webSocket}", no_tls: true }
jetstream { store_dir: ${JSON.stringify(directory)} }
${configuration}
`,
    );
  }

  /**
   * @param configuration - more lines for its configuration
   * @param place - by default this machine's loopback
   */
  static async start(
    configuration = '',
    place: Place = { host: '127.0.0.1', launcher: [] },
  ): Promise<NatsServer> {
    const directory = mkdtempSync(join(tmpdir(), 'backtab-nats-'));
    const server = new NatsServer(directory, await freePorts(2), configuration, place);
    await server.start();
    return server;
  }

  /** Three servers that form a cluster. JetStream elects its leader some time after this resolves. */
  static async cluster(): Promise<readonly NatsServer[]> {
    const ports = await freePorts(3);
    const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`).join(', ');
    const servers: NatsServer[] = [];
    for (const [index, port] of ports.entries()) {
      servers.push(
        await NatsServer.start(`server_name: s${index}
cluster { name: test, listen: "127.0.0.1:${port}", routes: [${routes}] }`),
      );
    }
    return servers;
  }

  /** Replaces a text in its configuration, and makes it load that. */
  reconfigure(from: string, to: string): void {
    const file = join(this.#directory, 'nats.conf');
    writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
    this.#process?.kill('SIGHUP');
  }

  get running(): boolean {
    return this.#process !== undefined;
  }

  /** Starts it again. Resolves when it takes connections. */
  async start(): Promise<void> {
    assert(this.#process === undefined, 'the server runs');
    const own = [program, '-c', join(this.#directory, 'nats.conf')];
    const [command = program, ...rest] = [...this.#launcher, ...own];
    const server = spawn(command, rest, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = server;
    // Not left behind by a test that ends in the middle.
    const end = (): void => void server.kill('SIGKILL');
    process.on('exit', end);
    server.on('exit', () => process.off('exit', end));
    let log = '';
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    server.stderr.on('data', (chunk: Buffer) => {
      log += chunk.toString();
      if (log.includes('Server is ready')) resolve(undefined);
    });
    server.on('error', reject);
    server.on('exit', () => reject(new Error(`nats-server has ended:\n${log}`)));
    await promise;
  }

  /** The id of its process, or of what launched it; undefined while it is stopped. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Ends it at once, as a crash does; what it has stored stays. */
  async kill(): Promise<void> {
    const server = this.#process;
    this.#process = undefined;
    if (server === undefined) return;
    const ended = once(server, 'exit');
    server.kill('SIGKILL');
    await ended;
  }

  /** Removes the files with a stream's messages from under it. */
  loseMessages(stream: string): void {
    const found = globSync(`jetstream/*/streams/${stream}/msgs`, { cwd: this.#directory });
    assert.equal(found.length, 1);
    for (const folder of found) rmSync(join(this.#directory, folder), { recursive: true });
  }

  /** Ends it and removes what it has stored. */
  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true });
  }
}
