import {
  type Family,
  formatAddress,
  formatSocketAddress,
  hostAddress,
  hostNumber,
  type IpAddress,
  MAX_HOST,
  parseAddress,
  parseHost,
  parseSocketAddress,
  type SocketAddress,
} from '../address.ts';
import { NetError } from '../errors.ts';
import type { Gone, LockHolder } from '../../host/locks.ts';

/** What the names of networks and nodes look like. */
const NAME = /^[a-z0-9-]{1,63}$/;

/** What the names of all locks and channels begin with. */
const PREFIX = 'backtab/1/';

/** How long a told address or name may still be held by a node that is just ending. */
const TAKEOVER_MS = 1000;

/** How long a listening port of an address we own may still be held by the address's last owner. */
const PORT_TAKEOVER_MS = 3000;

/** The last part of the `host` lock of a node that answers probes. Earlier releases ignore it. */
const ANSWERS_PROBES = 'probes';

/** A node as the directory shows it. */
export interface DirectoryNode {
  readonly id: string;
  readonly name: string;
  readonly host: number;
  /** Whether it reports how many datagrams it has taken. */
  readonly answersProbes?: boolean;
}

/** What the directory said at one moment. */
export interface Snapshot {
  readonly nodes: readonly DirectoryNode[];
  /** The host numbers leased by somebody. */
  readonly leases: ReadonlySet<number>;
  /** The host numbers that stacks keep for their nodes, with the nodes' names. */
  readonly reservations?: ReadonlyMap<number, string>;
  /** The listening addresses, as `formatSocketAddress` writes them. */
  readonly listeners: ReadonlySet<string>;
  /**
   * The listeners that have just closed, each with the connections that it took and whose clients may
   * not know it yet, as `shortToken` writes them.
   */
  readonly closed?: ReadonlyMap<string, readonly string[]>;
}

/** The name of a channel or lock: `backtab/1/<kind>/` and the percent-encoded parts. */
export function resourceName(kind: string, ...parts: string[]): string {
  return ['backtab', '1', kind, ...parts.map(encodeURIComponent)].join('/');
}

/** The channel on which the node at an address takes control frames and datagrams. */
export function nodeChannel(network: string, host: number): string {
  return resourceName('node', network, formatAddress(hostAddress('ipv4', host)));
}

/** The channel of one connection. */
export function connectionChannel(network: string, token: string): string {
  return resourceName('connection', network, token);
}

/** The channel that the connections between two nodes, by their ids, have in common. */
export function trunkChannel(network: string, one: string, other: string): string {
  return resourceName('trunk', network, ...[one, other].sort());
}

/** The channel of the datagrams from one node to another, by their ids. */
export function flowChannel(network: string, sender: string, receiver: string): string {
  return resourceName('flow', network, sender, receiver);
}

/** The start of a connection's token. Two that are equal only make a client wait for its answer. */
export function shortToken(token: string): string {
  return token.slice(0, 6);
}

/** Whether a channel has two ends: that of a connection, or a trunk. */
export function hasTwoEnds(name: string): boolean {
  return name.startsWith('backtab/1/connection/') || isTrunk(name);
}

/** Whether a lock reserves a node's address or name. */
export function isAddressLock(name: string): boolean {
  return name.startsWith('backtab/1/ip/') || name.startsWith('backtab/1/name/');
}

/** Whether a channel is a trunk. */
export function isTrunk(name: string): boolean {
  return name.startsWith('backtab/1/trunk/');
}

/** Whether a text can be the name of a network or node. */
export function isName(text: string): boolean {
  // `test` would take `undefined` and `null` for words, which `join` does not.
  return NAME.test([text].join());
}

/**
 * Checks the name of a network or node.
 *
 * @throws NetError EINVAL
 */
export function checkName(what: string, name: string): void {
  if (!isName(name)) {
    throw new NetError(
      'EINVAL',
      `"${name}" is not a valid ${what} name: use 1 to 63 of the characters a-z, 0-9 and -`,
    );
  }
}

/**
 * Checks the domain of a network's names.
 *
 * @throws NetError EINVAL
 */
export function checkDomain(domain: string): void {
  if (!domain.split('.').every((label) => NAME.test(label))) {
    throw new NetError('EINVAL', `"${domain}" is not a valid domain: use names joined by dots`);
  }
}

/**
 * The directory of a network, and one node's entries in it. All of it is locks, so that whatever a
 * node held is free when its context ends, however it ends:
 *
 *   backtab/1/live/NETWORK/ID          the node with this id is alive
 *   backtab/1/ip/NETWORK/IPV4          this address (and the IPv6 address of its host number) is leased
 *   backtab/1/reserved/NETWORK/IPV4/NAME  no node of another name gets this address by default
 *   backtab/1/name/NETWORK/NAME        this name is taken
 *   backtab/1/host/NETWORK/ID/IPV4/NAME/probes  this node has this address and this name
 *   backtab/1/tcp/NETWORK/ADDRESS:PORT  somebody listens here
 *   backtab/1/closed/NETWORK/ADDRESS:PORT/TOKENS  a listener has just closed here
 *
 * Lock names are readable by every script of the origin.
 */
export class Directory {
  readonly network: string;
  readonly node: DirectoryNode;
  readonly #locks: LockHolder;
  /** The directory before this node joined, if it had to be read. */
  readonly #first: Snapshot | undefined;
  #latest: Snapshot | undefined;
  /** The locks from which {@link Directory.latest} was made. */
  #latestLocks: readonly string[] = [];

  private constructor(network: string, node: DirectoryNode, locks: LockHolder, first?: Snapshot) {
    this.network = network;
    this.node = node;
    this.#locks = locks;
    this.#first = first;
  }

  /**
   * Enters a node: marks it alive, leases its address, claims its name.
   *
   * @param ip - an address, or `first` or `last`: which of the free ones
   * @throws NetError EINVAL for a malformed name or address; EADDRINUSE when one is taken;
   *   EADDRNOTAVAIL when every address of the network is
   */
  static async join(
    locks: LockHolder,
    network: string,
    name: string | undefined,
    ip: string,
    id: string,
  ): Promise<Directory> {
    checkName('network', network);
    if (name !== undefined) checkName('node', name);
    const wanted = ip === 'first' || ip === 'last' ? ip : parseHost(ip);
    try {
      if (!(await locks.acquire(liveLock(network, id), 0))) {
        throw new NetError(
          'ENETDOWN',
          `a node that has ended cannot join the network "${network}"`,
        );
      }
      const { host, snapshot } = await leaseHost(locks, network, name, wanted);
      const address = formatAddress(hostAddress('ipv4', host));
      const own = name ?? `node-${host}`;
      if (!(await locks.acquire(resourceName('name', network, own), TAKEOVER_MS))) {
        throw new NetError('EADDRINUSE', `the network "${network}" already has a node "${own}"`);
      }
      // Only now, or the clients of the name's owner could be sent here while this node waits.
      await locks.acquire(resourceName('host', network, id, address, own, ANSWERS_PROBES), 0);
      return new Directory(network, { id, name: own, host, answersProbes: true }, locks, snapshot);
    } catch (error) {
      locks.releaseAll();
      throw error;
    }
  }

  /** What the network's nodes hold now. */
  async snapshot(): Promise<Snapshot> {
    const [locks, before] = [await this.#locks.query(PREFIX), this.#latestLocks];
    const isSame = locks.length === before.length && locks.every((lock, at) => lock === before[at]);
    if (this.#latest === undefined || !isSame) this.#latest = parseLocks(locks, this.network);
    this.#latestLocks = locks;
    return this.#latest;
  }

  /** What they held when `snapshot` was answered last. */
  get latest(): Snapshot | undefined {
    return this.#latest;
  }

  /** The node that had a host number when the directory was last read. It may have ended since. */
  lastSeenAt(host: number): DirectoryNode | undefined {
    return (this.#latest ?? this.#first)?.nodes.find((node) => node.host === host);
  }

  /**
   * Announces that this node listens on an address of its own.
   *
   * @throws NetError EADDRINUSE when somebody else holds the port for longer than any node takes to end
   */
  async announce(address: SocketAddress): Promise<void> {
    if (!(await this.#locks.acquire(listenerLock(this.network, address), PORT_TAKEOVER_MS))) {
      throw new NetError('EADDRINUSE', `${formatSocketAddress(address)} is in use by another node`);
    }
  }

  /** Takes an announcement back. */
  withdraw(address: SocketAddress): void {
    this.#locks.release(listenerLock(this.network, address));
  }

  /**
   * Announces that a listener has closed, and which connections it took.
   *
   * @returns a function that takes the announcement back
   */
  announceClosed(address: SocketAddress, tokens: readonly string[]): () => void {
    const list = ['taken', ...tokens.map(shortToken)].join('-');
    const name = resourceName('closed', this.network, formatSocketAddress(address), list);
    let isWithdrawn = false;
    this.#locks.acquire(name, 0).then(
      () => {
        if (isWithdrawn) this.#locks.release(name);
      },
      // Clients then wait for the node's own answer.
      () => undefined,
    );
    return () => {
      isWithdrawn = true;
      this.#locks.release(name);
    };
  }

  /** Calls `gone` once the node `id` is dead. Returns a function that ends the watch. */
  watch(id: string, gone: Gone): () => void {
    return this.#locks.watch(liveLock(this.network, id), gone);
  }

  /** Removes the node and everything it held. */
  leave(): void {
    this.#locks.releaseAll();
  }
}

/** The addresses of a node. */
export function nodeAddress(node: DirectoryNode, family: Family): IpAddress {
  return hostAddress(family, node.host);
}

function liveLock(network: string, id: string): string {
  return resourceName('live', network, id);
}

function listenerLock(network: string, address: SocketAddress): string {
  return resourceName('tcp', network, formatSocketAddress(address));
}

async function leaseHost(
  locks: LockHolder,
  network: string,
  name: string | undefined,
  wanted: number | 'first' | 'last',
): Promise<{ readonly host: number; readonly snapshot?: Snapshot }> {
  const lease = (host: number, waitMs: number): Promise<boolean> =>
    locks.acquire(resourceName('ip', network, formatAddress(hostAddress('ipv4', host))), waitMs);
  if (typeof wanted === 'number') {
    if (await lease(wanted, TAKEOVER_MS)) return { host: wanted };
    const address = formatAddress(hostAddress('ipv4', wanted));
    throw new NetError('EADDRINUSE', `another node of the network "${network}" has ${address}`);
  }
  const snapshot = await readDirectory(locks, network);
  const { leases, reservations } = snapshot;
  for (const [host, owner] of reservations ?? []) {
    if (owner === name && (await lease(host, TAKEOVER_MS))) return { host, snapshot };
  }
  for (let count = 1; count <= MAX_HOST; count++) {
    const host = wanted === 'first' ? count : MAX_HOST + 1 - count;
    if (!leases.has(host) && !reservations?.has(host) && (await lease(host, 0)))
      return { host, snapshot };
  }
  throw new NetError('EADDRNOTAVAIL', `the network "${network}" has no free address`);
}

/**
 * Reads a network's directory, which needs no part in the network. Whatever in it this layer did not
 * write is passed over.
 */
export async function readDirectory(
  locks: Pick<LockHolder, 'query'>,
  network: string,
): Promise<Snapshot> {
  return parseLocks(await locks.query(PREFIX), network);
}

function parseLocks(locks: readonly string[], network: string): Snapshot {
  const nodes: DirectoryNode[] = [];
  const leases = new Set<number>();
  const reservations = new Map<number, string>();
  const listeners = new Set<string>();
  const closed = new Map<string, readonly string[]>();
  for (const lock of locks) {
    const [, , kind, owner, ...parts] = lock.split('/').map(decode);
    if (owner !== network) continue;
    if (kind === 'ip') {
      const host = parseLease(parts[0]);
      if (host !== undefined) leases.add(host);
    } else if (kind === 'reserved') {
      const host = parseLease(parts[0]);
      if (host !== undefined) reservations.set(host, parts[1] ?? '');
    } else if (kind === 'host') {
      const [id = '', address, name = '', ...features] = parts;
      const host = parseLease(address);
      if (host !== undefined && /^[0-9a-f]{32}$/.test(id) && NAME.test(name)) {
        nodes.push({ id, name, host, answersProbes: features.includes(ANSWERS_PROBES) });
      }
    } else if (kind === 'tcp') {
      const address = parseSocketAddress(parts[0] ?? '');
      if (address !== undefined) listeners.add(formatSocketAddress(address));
    } else if (kind === 'closed') {
      const [address = '', list = ''] = parts;
      closed.set(address, [...(closed.get(address) ?? []), ...list.split('-').slice(1)]);
    }
  }
  return { nodes, leases, reservations, listeners, closed };
}

function parseLease(text: string | undefined): number | undefined {
  const address = text === undefined ? undefined : parseAddress(text);
  return address?.family === 'ipv4' ? hostNumber(address) : undefined;
}

function decode(part: string): string {
  if (!part.includes('%')) return part;
  try {
    return decodeURIComponent(part);
  } catch {
    return '';
  }
}
