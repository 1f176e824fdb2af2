/** A tab through which a test takes part in the network of other tabs, and makes faults there. */
import { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'puppeteer-core';
import type * as backtab from '../../shim/src/index.ts';
import type { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { Disconnected, RedisClient } from './redis-client.ts';

/** A tab that is frozen answers nobody. */
const patienceMs = 500;

/** What the tab keeps. Bytes go to and from the test as latin1. */
interface Connections {
  readonly faults: backtab.Faults;
  connect(host: string, port: number): Promise<number | undefined>;
  write(connection: number, latin1: string): Promise<void>;
  /** What comes next; undefined at the end. */
  read(connection: number): Promise<string | undefined>;
  close(connection: number): void;
  diskBytes(disk: string): Promise<number>;
}

declare global {
  var connections: Connections;
}

/** One connection, as a stream of the test. */
class PageStream extends Duplex {
  readonly #page: Page;
  readonly #connection: number;

  constructor(page: Page, connection: number) {
    super({ allowHalfOpen: false });
    this.#page = page;
    this.#connection = connection;
  }

  override _write(bytes: Buffer, _: BufferEncoding, done: (error?: Error) => void): void {
    this.#page
      .evaluate(
        (connection, latin1) => globalThis.connections.write(connection, latin1),
        this.#connection,
        bytes.toString('latin1'),
      )
      .then(() => done(), done);
  }

  override _read(): void {
    this.#page
      .evaluate((connection) => globalThis.connections.read(connection), this.#connection)
      .then(
        (latin1) => this.push(latin1 === undefined ? null : Buffer.from(latin1, 'latin1')),
        // The tab has gone.
        () => this.destroy(),
      );
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#page
      .evaluate((connection) => globalThis.connections.close(connection), this.#connection)
      .catch(() => undefined);
    done(error);
  }
}

export class PageNetwork {
  readonly #page: Page;

  private constructor(page: Page) {
    this.#page = page;
  }

  /** Opens the tab. */
  static async join(browser: KillableBrowser, name: string): Promise<PageNetwork> {
    const page = await browser.open();
    await page.evaluate(
      async (url, network) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const package_ = (await import(url)) as typeof backtab;
        const { TCPSocket } = package_.network(network);
        const open: {
          reader: ReadableStreamDefaultReader<Uint8Array>;
          writer: WritableStreamDefaultWriter<Uint8Array>;
        }[] = [];
        globalThis.connections = {
          faults: new package_.Faults(network),
          connect: async (host, port) => {
            try {
              const { readable, writable } = await new TCPSocket(host, port).opened;
              return open.push({ reader: readable.getReader(), writer: writable.getWriter() }) - 1;
            } catch {
              return undefined;
            }
          },
          write: async (connection, latin1) => {
            const bytes = new Uint8Array(latin1.length);
            for (let i = 0; i < bytes.length; i++) bytes[i] = latin1.charCodeAt(i);
            await open[connection]?.writer.write(bytes);
          },
          read: async (connection) => {
            const next = await open[connection]?.reader.read().catch(() => undefined);
            if (next?.value === undefined) return undefined;
            // A call takes only so many arguments.
            let latin1 = '';
            for (let at = 0; at < next.value.length; at += 8192) {
              latin1 += String.fromCharCode(...next.value.subarray(at, at + 8192));
            }
            return latin1;
          },
          close: (connection) => {
            open[connection]?.reader.cancel().catch(() => undefined);
            open[connection]?.writer.abort().catch(() => undefined);
          },
          diskBytes: async (disk) => (await package_.openDisk(disk, { network }).usage()).size,
        };
      },
      '/shim/dist/index.js',
      name,
    );
    return new PageNetwork(page);
  }

  /** Closes the tab, or what is left of it; ends the faults that were made there. */
  async leave(): Promise<void> {
    await this.#page.close().catch(() => undefined);
  }

  /** Connects to a node; fails with {@link Disconnected} if it cannot be reached. */
  async connect(host: string, port: number): Promise<RedisClient> {
    const connecting = this.#page
      .evaluate((to, at) => globalThis.connections.connect(to, at), host, port)
      .catch(() => undefined);
    const connection = await Promise.race([connecting, delay(patienceMs, undefined)]);
    if (connection !== undefined) return new RedisClient(new PageStream(this.#page, connection));
    void connecting.then((late) => {
      if (late !== undefined) new PageStream(this.#page, late).destroy();
    });
    throw new Disconnected();
  }

  /** The size of the files on the disk that has a node's name. */
  diskBytes(node: string): Promise<number> {
    return this.#page.evaluate((it) => globalThis.connections.diskBytes(it), node);
  }

  /** Loses from now on all that one node sends to another. */
  cut(from: string, to: string): Promise<void> {
    return this.#make(
      this.#page.evaluate((a, b) => globalThis.connections.faults.cutOneWay(a, b), from, to),
    );
  }

  /** Lets a node neither send nor receive, though it runs. */
  silence(node: string): Promise<void> {
    return this.#make(this.#page.evaluate((it) => globalThis.connections.faults.freeze(it), node));
  }

  /** Leaves no space on the disk that has the node's name. */
  fill(node: string): Promise<void> {
    return this.#make(
      this.#page.evaluate((it) => globalThis.connections.faults.disk(it, { capacity: 0 }), node),
    );
  }

  /** Ends what was made wrong with a node and its disk. */
  heal(node: string): Promise<void> {
    return this.#make(
      this.#page.evaluate(async (it) => {
        await globalThis.connections.faults.disk(it, {});
        await globalThis.connections.faults.unfreeze(it);
        await globalThis.connections.faults.heal(it);
      }, node),
    );
  }

  /** Waits until the nodes obey. A tab that is frozen does so later. */
  async #make(told: Promise<void>): Promise<void> {
    told.catch(() => undefined);
    await Promise.race([told, delay(patienceMs)]);
  }
}
