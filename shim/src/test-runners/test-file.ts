/** The servers of the test file that is running. */
import { mainRealm } from '../nodejs/globals.ts';
import type { Connection } from './connection.ts';
import type { Lease, Request } from './protocol.ts';
import { cover } from './quiet-resets.ts';

/** How long a runner is to wait for a reset, in milliseconds. The servers' own `timeoutMs` ends it. */
export const RESET_TIMEOUT_MS = 3_600_000;

/** The name under which a runner passes the configuration to its workers. */
export const CONFIGURATION_KEY = 'backtab:servers';

/** The variable that tells Jest's workers the id of its main process. */
export const OWNER_VARIABLE = 'BACKTAB_TEST_OWNER';

/** A runner's set-up files and the tests each load their own copy of this module. */
const CURRENT = Symbol.for('backtab.test-file');

/** One test file's use of the pool. */
export class TestFile {
  readonly lease: Lease;
  readonly #connection: Connection | Promise<Connection>;
  #running = 0;
  #reset: Promise<unknown> = Promise.resolve();

  /** Sets the servers' variables, and becomes the result of {@link currentFile}. */
  constructor(lease: Lease, connection: Connection | Promise<Connection>) {
    this.lease = lease;
    this.#connection = connection;
    // Jest gives a test a copy of the variables, and the commands that it runs the real ones.
    for (const { env } of [process, mainRealm.process]) {
      for (const [name, value] of Object.entries(lease.env)) {
        if (value === undefined) Reflect.deleteProperty(env, name);
        else env[name] = value;
      }
    }
    lease.servers.forEach(cover);
    Reflect.set(globalThis, CURRENT, this);
  }

  async request(request: Request): Promise<unknown> {
    return await (await this.#connection).request(request);
  }

  /** Resolves when the servers are fresh. Tests that overlap share them, since a reset would break the first. */
  async beginTest(): Promise<void> {
    if (this.#running++ === 0) this.#reset = this.request({ type: 'reset' });
    await this.#reset;
  }

  /** Must follow each {@link beginTest}, however that or the test ends. */
  readonly endTest = (): void => {
    this.#running--;
  };
}

/** @throws Error if no integration is set up. */
export function currentFile(): TestFile {
  // cast: only the constructor sets it.
  const file = Reflect.get(globalThis, CURRENT) as TestFile | undefined;
  if (file !== undefined) return file;
  throw new Error(
    'this test file has no servers; name them with forVitest, forJest or forNodeTest of backtab/test',
  );
}
