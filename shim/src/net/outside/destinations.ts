import { JsonValue, list } from '../../json.ts';
import { requireMember } from '../../lenient-options.ts';
import {
  formatAddress,
  hostNumber,
  isLoopback,
  loopbacks,
  sameAddress,
  sameSocketAddress,
  type SocketAddress,
} from '../address.ts';
import { NetError } from '../errors.ts';
import { nameServerAddress } from '../loopback.ts';
import { allows, matchesName, parseRule, type Rule } from '../policy.ts';
import { parseHostName } from '../directory/resolve.ts';

/** The name that stands for loopback. */
export const LOCALHOST = 'localhost';

interface NameRule {
  /** `db.example`, `*.example` or `*`. */
  readonly pattern: string;
  readonly first: number;
  readonly last: number;
}

/**
 * An allowlist of destinations outside the browser. An entry is `HOST`, `HOST:PORT` or
 * `HOST:FIRST-LAST`. `HOST` is a name, a pattern such as `*.example.com`, an address, a CIDR range,
 * or `*` for every name and address.
 */
export class Destinations {
  readonly #names: readonly NameRule[];
  readonly #addresses: readonly Rule[];

  /** @throws NetError `EINVAL` if an entry is invalid. */
  constructor(entries: readonly string[]) {
    const parsed = list(({ raw }) => parse(String(raw)))(new JsonValue(entries, ['entries']));
    this.#names = parsed.flatMap(({ name }) => name ?? []);
    this.#addresses = parsed.flatMap(({ address }) => address ?? []);
  }

  /**
   * A host name in the form in which it is checked and looked up: lower-case ASCII without a final dot.
   * Undefined for an invalid name, and for an address in any spelling.
   */
  static canonicalName(text: string): string | undefined {
    let host;
    try {
      host = parseHostName(text);
    } catch {
      return undefined;
    }
    if (host.kind === 'name') return host.name;
    const name = text.toLowerCase().replace(/\.$/, '');
    return /^([\w-]+\.)*localhost$/.test(name) ? name : undefined;
  }

  /**
   * The names and patterns of the entries.
   *
   * @internal
   */
  get patterns(): string[] {
    return this.#names.map(({ pattern }) => pattern);
  }

  /** Whether any port of this name is allowed. */
  knowsName(name: string): boolean {
    return this.#rulesFor(name).length > 0;
  }

  /** Whether this port of this name is allowed. */
  allowsName(name: string, port: number): boolean {
    return this.#rulesFor(name).some((rule) => hasPort(rule, port));
  }

  /** Whether an entry lists this exact name, as opposed to a pattern that matches it. */
  saysName(name: string, port: number): boolean {
    return this.#names.some((rule) => rule.pattern === name && hasPort(rule, port));
  }

  /** Whether this address is allowed by any entry, including `*`. */
  allowsAddress(address: SocketAddress): boolean {
    checkAddress(address);
    return this.#addresses.some((rule) => allows(rule, address));
  }

  /** Whether an entry lists this address or its range. */
  saysAddress(address: SocketAddress): boolean {
    checkAddress(address);
    return this.#addresses.some((rule) => rule.address !== undefined && allows(rule, address));
  }

  /**
   * The host that an address of a node's program leads to; undefined if it is not outside, or not
   * allowed. An address of the node or its network is outside only if it is listed, not by `*`.
   *
   * @internal
   */
  hostOf(remote: SocketAddress): string | undefined {
    if (sameSocketAddress(remote, nameServerAddress) && !this.#saysNameServer()) return undefined;
    const { address, port } = remote;
    const isLocalhost = sameAddress(address, loopbacks[address.family]);
    if (isLocalhost && this.saysName(LOCALHOST, port)) return LOCALHOST;
    const isNear = isLoopback(address) || hostNumber(address) !== undefined;
    const isAllowed = isNear ? this.saysAddress(remote) : this.allowsAddress(remote);
    return isAllowed ? formatAddress(address) : undefined;
  }

  /** Only an entry for port 53 alone takes the node's name server away. */
  #saysNameServer(): boolean {
    return [
      ...this.#names.filter(({ pattern }) => pattern === LOCALHOST),
      ...this.#addresses.filter(
        (rule) => rule.address !== undefined && allows(rule, nameServerAddress),
      ),
    ].some(({ first, last }) => first === nameServerAddress.port && last === first);
  }

  /** Patterns compare suffixes, so they must not see text such as `other.test\0.example`. */
  #rulesFor(name: string): readonly NameRule[] {
    if (Destinations.canonicalName(name) === undefined) return [];
    return this.#names.filter(({ pattern }) => matchesName(pattern, name));
  }
}

/** A rule would allow an address without a port on every port. */
function checkAddress(address: SocketAddress): void {
  requireMember('address', address, 'port', '{ address, port }');
}

function hasPort({ first, last }: NameRule, port: number): boolean {
  return port >= first && port <= last;
}

function parse(text: string): { readonly name?: NameRule; readonly address?: Rule } {
  try {
    const [, below = '', host = '', ports = ''] = /^(\*\.)?([^:/[\]]+)(:.*)?$/.exec(text) ?? [];
    if (host === '*') {
      const rule = parseRule(text);
      return { name: { pattern: host, first: rule.first, last: rule.last }, address: rule };
    }
    if (!/[^\d.]/.test(host)) return { address: parseRule(text) };
    const { first, last } = parseRule(`*${ports}`);
    return { name: { pattern: below + lookedUp(host), first, last } };
  } catch {
    throw new NetError(
      'EINVAL',
      `"${text}" is not a valid destination; use a form such as db.example:5432, *.example:443 or 192.0.2.0/24:80`,
    );
  }
}

/** The name as it is looked up. @throws NetError EINVAL for what is none */
function lookedUp(text: string): string {
  const host = parseHostName(text);
  if (host.kind === 'name') return host.name;
  if (text.toLowerCase() === LOCALHOST) return LOCALHOST;
  throw new NetError('EINVAL', `"${text}" is an address`);
}
