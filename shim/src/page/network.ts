import { checkEndpoint, startFields } from '../common/start-options.ts';
import { boolean, JsonValue, string } from '../json.ts';
import { lenientOptions, requireText, uncheckedFields } from '../lenient-options.ts';
import { explainWait } from './failures.ts';
import { carrierOver } from '../net/carrier/broadcastchannel.ts';
import type { Reach } from '../net/carrier/reach.ts';
import { checkName, resourceName } from '../net/directory/directory.ts';
import { inspectNetwork, type NodeInfo } from '../net/directory/inspection.ts';
import type { LockHolder } from '../host/locks.ts';
import { waitForListener } from '../net/directory/wait-for-listener.ts';
import type { ProcessInfo } from '../wasi/process-info.ts';
import { pagePorts } from './origin-ports.ts';
import { DEFAULT_NETWORK, type NodeDescription } from '../common/description.ts';
import { platform } from './platform.ts';
import { askForProcesses } from '../common/process-questions.ts';
import { reachOf } from '../common/reach.ts';
import { importFailure } from '../hosting.ts';
import { natsModule } from './nats-module.ts';
import { openSite, type SiteOptions } from './site.ts';
import { joiningSockets, type JoiningSockets } from './sockets.ts';
import { OR_RELOAD } from './reload-hint.ts';

/** What JavaScript chooses in a network as a node does. */
type NodeLikeOptions = Pick<NodeDescription, 'name' | 'carrier' | 'domain' | 'policy'>;

/** The identity and transport with which JavaScript joins a network. */
export interface NetworkOptions extends NodeLikeOptions {
  /**
   * The IP address. The default is the last free one, so that it does not affect the addresses of
   * nodes.
   */
  readonly ip?: string;
}

/** A network, as used by a page or a worker. It provides sockets and information about the nodes. */
export interface Network extends JoiningSockets {
  /**
   * Sends an HTTP request to a node, like the global `fetch`: for example,
   * `network('demo').fetch('http://web:8080/path')`. Bodies stream in both directions. CORS does not
   * apply, any header may be set or read, and no cookies are kept.
   *
   * @param input - An `http:` URL whose host is a node's name or address, or a `Request` with one.
   * @param init - The method, headers, body, signal and redirect mode.
   * @throws TypeError if there is no response. If the connection failed, `cause` is a `NetError`.
   *   If it was lost after the request was sent, `code` is `ERR_OUTCOME_UNKNOWN`. A request for a shared node waits
   *   for up to a minute while that node has no listener.
   */
  fetch(input: string | URL | Request, init?: RequestInit): Promise<Response>;
  /** Lists every node with its listeners, connections and counters. */
  inspect(): Promise<readonly NodeInfo[]>;
  /**
   * Lists the processes of a node in this browser, the oldest first. The list is empty for a program
   * that cannot start processes, and `undefined` if the node does not answer within two seconds.
   *
   * @param node - The node's name.
   */
  processes(node: string): Promise<readonly ProcessInfo[] | undefined>;
  /**
   * Resolves once a node listens on `host:port`, so that you can start a client after its server.
   * It does not open a connection.
   *
   * @param host - A node's name or address. The node does not have to be running yet.
   * @param port - The TCP port.
   * @param options - Aborting `signal` rejects the promise with the signal's reason.
   * @throws NetError `EINVAL` if `host` is neither a name nor an address.
   */
  waitForListener(
    host: string,
    port: number,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
  /**
   * Returns the URL at which this browser reaches a node's web server, for use in frames and links.
   * The URL ends in `/`. The first call registers the service worker that serves it.
   *
   * @param host - A node's name or address. The node does not have to be running yet.
   * @param port - The TCP port of the web server.
   * @param options - Whether to allow scripts, and where the service worker is.
   * @throws Error if service workers are not available, or if `service-worker.js` is missing.
   */
  url(host: string, port: number, options?: SiteOptions): Promise<string>;
  /** Keeps a node's address for its next run, until `leave`. @internal */
  reserve(node: string, ip: string): Promise<void>;
}

const networkFields = {
  name: string,
  ip: string,
  domain: string,
  ...uncheckedFields('carrier', 'policy'),
};

const siteFields = { scripts: boolean, ...uncheckedFields('hostname', 'workerUrl') };

/**
 * Gives a page or a worker access to a network. For example, `new
 * (network('demo').TCPSocket)('server', 80)` connects to the node `server`. The caller joins the
 * network when it opens its first socket.
 *
 * @param name - The network's name. The default is `default`.
 * @param options - The caller's identity and transport in the network.
 * @throws NetError `EINVAL` if the name is invalid.
 */
export function network(name = DEFAULT_NETWORK, options: NetworkOptions = {}): Network {
  // Pages in plain JavaScript say null for what they leave out.
  if ((name as string | null) === null) return network(DEFAULT_NETWORK, options);
  checkName('network', name);
  const { backgroundHost } = platform;
  const { carrier = 'broadcastchannel', ...choices } = lenientOptions(
    'network',
    options,
    networkFields,
  );
  lenientOptions('network', choices.policy, uncheckedFields('bind', 'connect', 'resolve'), [
    'options',
    'policy',
  ]);
  const reachOthers = (locks: LockHolder): Promise<Reach> => {
    // Bundles that are no modules have no address for it.
    const natsUrl = typeof carrier === 'object' ? natsModule() : '';
    return reachOf(carrier, {
      host: backgroundHost,
      network: name,
      locks,
      broker: pagePorts,
      natsUrl,
    });
  };
  const { sockets, connect } = joiningSockets(backgroundHost, name, reachOthers, choices);
  let fetch: Network['fetch'] | undefined;
  let reservations: LockHolder | undefined;
  return {
    ...sockets,
    async reserve(node, ip) {
      reservations ??= backgroundHost.locks();
      await reservations.acquire(resourceName('reserved', name, ip, node), 0);
    },
    leave() {
      reservations?.releaseAll();
      reservations = undefined;
      return sockets.leave();
    },
    async fetch(input, init) {
      // The HTTP parser is larger than all that most pages need.
      const { createFetch } = await import('../net/http/fetch.ts').catch(async (cause: unknown) => {
        throw await importFailure(
          'the HTTP client',
          `serve the package's fetch.js next to its index.js, ${OR_RELOAD}`,
          cause,
        );
      });
      return (fetch ??= createFetch(platform.host, connect))(input, init);
    },
    inspect: () =>
      inspectNetwork(name, {
        host: platform.host,
        carrier: carrierOver(platform.host),
        locks: platform.host.locks(),
      }),
    async processes(node) {
      requireText('node', node);
      return await askForProcesses(platform.host, name, node);
    },
    async waitForListener(host, port, given) {
      checkEndpoint(host, port);
      const { signal } = lenientOptions('waitForListener', given, uncheckedFields('signal'));
      startFields.signal(new JsonValue(signal ?? undefined, ['options', 'signal']));
      await waitForListener(name, {
        host,
        port,
        signal,
        clock: platform.host,
        domain: choices.domain ?? `${name}.internal`,
        locks: platform.host.locks(),
      }).finally(explainWait(name, host, port));
    },
    async url(host, port, site) {
      checkEndpoint(host, port);
      return await openSite({ network: name, host, port }, lenientOptions('url', site, siteFields));
    },
  };
}
