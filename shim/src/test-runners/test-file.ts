/** The servers of the test file that is running. */
import { mainRealm } from '../nodejs/globals.ts';
import { clientOf } from './client.ts';
import type { Connection } from './connection.ts';
import { isOwnModule, replacedIn } from './guard/guard.ts';
import type { Lease, Request, ServerDescription } from './protocol.ts';
import { applySocketRules } from './socket-rules.ts';
import { assign } from './variables/variables.ts';

/** How long a runner is to wait for a reset, in milliseconds. The servers' own `timeoutMs` ends it. */
export const RESET_TIMEOUT_MS = 3_600_000;

/** The name under which a runner passes the configuration to its workers. */
export const CONFIGURATION_KEY = 'backtab:servers';

/** The variable that tells Jest's workers the id of its main process. */
export const OWNER_VARIABLE = 'BACKTAB_TEST_OWNER';

/** Completes the configuration that `forJest` has written, as JSON. */
export function withOwner(json: string, owner: number): string {
  // cast: it is that of an object.
  return JSON.stringify({ ...(JSON.parse(json) as object), owner });
}

/** A runner's set-up files and the tests each load their own copy of this module. */
const CURRENT = Symbol.for('backtab.test-file');

/** One test file's use of the pool. */
export class TestFile {
  readonly lease: Lease;
  readonly #connection: Connection | Promise<Connection>;
  readonly #running: string[] = [];
  readonly #clients = new Map<ServerDescription, object>();
  #resets = 0;
  #overlapping: string | undefined;
  #reset: Promise<unknown> = Promise.resolve();

  /** Sets the servers' variables, and becomes the result of {@link currentFile}. */
  constructor(lease: Lease, connection: Connection | Promise<Connection>) {
    this.lease = lease;
    this.#connection = connection;
    // Jest gives a test a copy of the variables, and the commands that it runs the real ones.
    for (const { env } of [process, mainRealm.process]) {
      // The guard had to assume that such a server sets all variables.
      if (lease.servers.some(isOwnModule)) assign(env, replacedIn(env));
      assign(env, lease.env);
    }
    applySocketRules(process.env);
    Reflect.set(globalThis, CURRENT, this);
  }

  async request(request: Request): Promise<unknown> {
    const value = await (await this.#connection).request(request, this.lease.servers);
    if (request.type === 'reset') this.#resets++;
    return value;
  }

  /** The methods of a server's client. The file has one client, and so one session, for each server. */
  clientOf(server: ServerDescription): object {
    const closed = async (): Promise<void> => await (await this.#connection).closed;
    const client =
      this.#clients.get(server) ??
      clientOf(
        server,
        closed().catch(() => undefined),
        () => this.#resets,
      );
    this.#clients.set(server, client);
    return client;
  }

  /**
   * Resolves when the servers are fresh. Tests that overlap share them, since a reset would break the first.
   *
   * @param test - Its name. That of a subtest begins with its parent's and ` > `.
   */
  async beginTest(test: string): Promise<void> {
    if (this.#running.some((other) => !test.startsWith(`${other} > `))) this.#overlapping ??= test;
    if (this.#running.push(test) === 1) this.#reset = this.request({ type: 'reset', test });
    await this.#reset;
  }

  /** Must follow each {@link beginTest} once, however that or the test ends. It never fails. */
  async endTest(test: string): Promise<void> {
    this.#running.splice(this.#running.indexOf(test), 1);
    if (this.#running.length > 0) return;
    const overlapping = this.#overlapping;
    this.#overlapping = undefined;
    // Both are sent now, so that they precede the next test's reset.
    await Promise.allSettled([
      ...(overlapping === undefined ? [] : [this.request({ type: 'overlap', test: overlapping })]),
      this.request({ type: 'end' }),
    ]);
  }
}

/** @throws Error if no integration is set up. */
export function currentFile(): TestFile {
  // cast: only the constructor sets it.
  const file = Reflect.get(globalThis, CURRENT) as TestFile | undefined;
  if (file !== undefined) return file;
  throw new Error(
    'this test file has no servers; name them with forVitest, forJest or forNodeTest of backtab/test, in Vitest 3.1 or Jest 29 or newer',
  );
}
