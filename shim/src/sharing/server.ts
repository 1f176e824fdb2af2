/** Shares the server of a package. */
import type { Network } from '../index.ts';
import type { ServerOptions } from '../server/options.ts';
import type { Server } from '../server/server.ts';
import type { RemoteServer } from '../server/takeover.ts';
import { Handle } from './handle.ts';
import {
  addressOf,
  contractOf,
  digestOf,
  disksOf,
  loginOf,
  nameFrom,
  nodeLock,
  temporaryRoot,
} from './identity.ts';
import { coded } from './messages.ts';
import { HostedServer, remoteServer, type ServerView } from './remote-server.ts';
import type { Runtime, Service, StandBy } from './service.ts';

/** What `backtab/server` supplies. */
export interface ServerSource {
  readonly package: string;
  readonly network: string;
  /** The values of the options that say what it runs. */
  readonly command: readonly unknown[];
  readonly sockets: Network;
  start(options: ServerOptions, isTakeover: boolean): Promise<Server>;
  standBy(options: ServerOptions): StandBy;
}

/** Resolves when this tab or another has the server ready. */
export async function shareServer(
  runtime: Runtime,
  given: ServerOptions,
  source: ServerSource,
): Promise<RemoteServer> {
  const typed: Omit<ServerOptions, 'signal'> & { signal?: AbortSignal } = given;
  const { signal, log, ...options } = typed;
  const { sockets } = source;
  const service = serviceOf(options, source);
  let url: string | undefined;
  const handle: Handle<ServerView> = new Handle(runtime, service, {
    output: (_, text) => queueMicrotask(() => log?.(String(text))),
    suspend: () => void sockets.leave().catch(() => undefined),
    view(view) {
      // A package's settings or a snapshot can decide it too.
      if ((url ??= view.url) !== view.url)
        handle.onfailure(
          coded('EBUSY', 'a tab with other options has changed its URL; reload this page'),
        );
    },
  });
  return remoteServer(await handle.start(signal), {
    ...{ handle, sockets, exited: handle.exited },
    viewIn: (view) => view,
    stop: () => handle.release(),
  });
}

function serviceOf(options: ServerOptions, source: ServerSource): Service<ServerView> {
  const { network } = source;
  const disk = disksOf(options);
  const chosen = options.name ?? disk[0];
  const name = chosen ?? nameFrom(source.package);
  const ip = options.ip ?? addressOf(name);
  // Without a name, only this tells two applications of one package apart.
  const command = chosen === undefined ? [source.command, options.args] : undefined;
  return {
    title: `the shared server "${name}"`,
    network,
    lock: nodeLock(network, name),
    contract: contractOf({ package: source.package, disk, ip, ...loginOf(options), command }),
    settings: digestOf({ ...options, timeoutMs: undefined }),
    timeoutMs: options.timeoutMs,
    addresses: () => [{ name, ip }],
    standBy: () =>
      source.standBy({ ...options, name, ...temporaryRoot(name, options, () => name) }),
    async run({ signal, hasNote, note, temporaryDisk, show, print }) {
      const log = (text: string): void => print(name, text);
      const root = temporaryRoot(name, options, temporaryDisk);
      const server = await source.start(
        { ...options, ...root, name, ip, log, signal },
        hasNote('started'),
      );
      signal.addEventListener('abort', () => server.kill());
      note('started');
      const hosted: HostedServer = new HostedServer(name, server, () => show(hosted.view));
      return {
        view: () => hosted.view,
        methods: hosted.methods,
        exited: server.exited,
        stop: () => server.stop(),
      };
    },
  };
}
