/** The only part of a client that is loaded with its package. */
import { sleep, userFiles, type Server } from 'backtab/server';
import { nodeModuleUrl } from '../assets.ts';
import type { Endpoint } from './endpoint.ts';

/** Tells `backtab/test` how to load the client in a test's own process, where its callbacks are. */
const CLIENT = Symbol.for('backtab.client.1');

/** How long an answer shows that the server's tab is still there, in milliseconds. */
const TRUST_MS = 10;

/** How long a server's last output may take to arrive, in milliseconds. */
const LOGS_MS = 50;

/**
 * Adds a client's methods to a server. Their first call loads the client. Calls keep their order.
 *
 * @param shared - The option of the start. A page then loads the client now, as its host may be gone later.
 */
export function withLazyClient<
  Client extends Record<keyof Client, (...args: never) => Promise<unknown>>,
>(
  server: Server,
  methods: readonly (keyof Client & string)[],
  load: () => Promise<{ clientOf: (endpoint: Endpoint) => Client }>,
  shared: unknown,
): Server & Client {
  const { url, exited } = server;
  let droppedAtMs = -1;
  const doubtfulAtMs = (): number =>
    Math.max(droppedAtMs, nodeModuleUrl === undefined ? performance.now() - TRUST_MS : -1);
  const faults = {
    ...server.faults,
    async dropConnections() {
      await server.faults.dropConnections();
      // On a busy machine, the resets are still in flight.
      droppedAtMs = performance.now();
    },
  };
  const endpoint: Endpoint = {
    ...{ url, exited, doubtfulAtMs, sleep },
    connect: () => server.connect(),
    logs: () => server.logs(),
    awaitLogs: () => sleep(LOGS_MS),
  };
  // The first call reports a failure.
  if (shared === true && nodeModuleUrl === undefined) load().catch(() => undefined);
  let loading: Promise<Client> | undefined;
  const call = async (method: keyof Client, args: unknown[]): Promise<unknown> => {
    loading ??= load().then(
      ({ clientOf }) => clientOf(endpoint),
      async (cause: unknown) => {
        loading = undefined;
        const remedy =
          "serve all of the package's files, or reload the page if the site has changed";
        throw await userFiles.importFailure("the server's client", remedy, cause);
      },
    );
    // The caller may fill its list of parameters again before this call runs.
    const copies = args.map((each): unknown => (Array.isArray(each) ? each.slice() : each));
    // cast: the client checks them.
    return await (await loading)[method](...(copies as never));
  };
  const members = methods.map((name) => [name, (...args: unknown[]) => call(name, args)]);
  // cast: each member calls the method of its name.
  const client = Object.fromEntries([
    ...members,
    [CLIENT, { methods, beside: nodeModuleUrl }],
  ]) as Client;
  return { ...server, faults, ...client };
}
