/** The `start` of every package: in this tab alone, or for all tabs. */
import { specifierOf } from '../common/package-name.ts';
import { withAbsoluteUrls } from '../common/start-options.ts';
import { DEFAULT_NETWORK, network, ServerSlot } from '../index.ts';
import { JsonValue } from '../json.ts';
import { locate } from '../stack/sources.ts';
import { resourcesOf, Succession } from '../stack/succession.ts';
import { guardClients, refuseClients } from './client-guards.ts';
import { rethrowWithCode, withCode } from './errors.ts';
import { isOutOfSpace } from './full-disk.ts';
import { launch } from './launch.ts';
import { Loading } from './loading.ts';
import type { ServerOptions } from './options.ts';
import { startFieldsOf, validateOptions } from './read-options.ts';
import type { Kind } from './recipe.ts';
import type { Server } from './server.ts';
import { decodeSnapshot, encodeSnapshot } from './snapshot-file.ts';
import { openSnapshot, snapshotOf } from './snapshot.ts';
import { SHARING, sharingOf, type RemoteServer } from './takeover.ts';
import { realClock } from './timers.ts';

const succession = new Succession(realClock);

/** Starts a server or joins a shared one, and resolves when it is ready. */
export async function startServer<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: object,
): Promise<Server> {
  const value = new JsonValue(given, ['options']);
  const fields = startFieldsOf(kind);
  for (const [key, member] of value.entries())
    if (key === 'shared' || key === 'signal') fields[key]?.(member);
  const options: ServerOptions = given;
  const { remote, signal, isTakeover } = sharingOf(options);
  if (remote) return completed(kind, options, remote);
  // A recipe sees what a stack has decided among its options.
  const decided = {
    ...(fields.signal && { signal }),
    ...(fields.shared && { shared: isTakeover !== undefined }),
  };
  const own = SHARING in options ? { ...options, ...decided } : options;
  return await succession.start(resourcesOf(options), { ...options, signal }, () =>
    fields.shared && options.shared === true ? share(kind, options) : launch(kind, own),
  );
}

async function share<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: ServerOptions,
): Promise<Server> {
  validateOptions(kind, options);
  const { name } = kind.assets;
  const networkName = options.network ?? DEFAULT_NETWORK;
  const { from } = options;
  // A router may have changed the page's address by the time of a takeover.
  const located = typeof from === 'string' && from !== '' && { from: locate(from).location };
  const { signal } = sharingOf(options);
  const absolute = { ...withAbsoluteUrls(options), ...located, signal };
  const own = 'signal' in kind.options && { signal: options.signal as unknown };
  const { shareServer, runtime } = await ServerSlot.loadSharing(signal);
  const remote = await shareServer(runtime, absolute, {
    package: name,
    network: networkName,
    command: (kind.command ?? []).map((key): unknown => Reflect.get(options, key)),
    sockets: network(networkName),
    start: (placed, isTakeover) =>
      launch(kind, { ...placed, ...own, [SHARING]: { isTakeover, ...sharingOf(placed) } }),
    standBy: (placed) => ServerSlot.standBy(specifierOf(name), placed),
  });
  return completed(kind, options, remote);
}

function completed(
  { assets }: Pick<Kind<ServerOptions>, 'assets'>,
  options: ServerOptions,
  { ready, ...remote }: RemoteServer,
): Server {
  const endGuard = guardClients(remote.node, ready);
  void remote.exited.then((exit) => {
    endGuard();
    if (!isOutOfSpace(exit)) return;
    const error = new Error(`the server has ended: ${exit.message}`);
    refuseClients(remote.node, withCode('ERR_SERVER_ENDED', error));
  });
  // cast: Safari has no symbol `asyncDispose`.
  return {
    ...remote,
    snapshot: async () => snapshotOf(await decodeSnapshot(await remote.snapshot(), 'the snapshot')),
    restore(source) {
      const bytes = new Loading(assets, options)
        .run(() => openSnapshot(assets, source, ['snapshot']))
        .then(encodeSnapshot);
      // The call reports the failure when it is its turn.
      bytes.catch(() => undefined);
      return remote.restore(bytes).catch(rethrowWithCode);
    },
    ...('asyncDispose' in Symbol && { [Symbol.asyncDispose]: () => remote.stop() }),
  } as Server;
}
