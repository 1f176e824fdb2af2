/** Addresses of NATS servers, which may begin with `user:password@` or `token@`. */
import { hideCredentials } from '../../../urls.ts';
import type { NatsOptions } from './options.ts';

/** A comma separates two addresses only before a scheme: a password may contain commas. */
const SEPARATOR = /,\s*(?=[a-z]+:\/\/)/;

/**
 * An address with a path, which may contain an `@`. The host has to look like one, because
 * `wss://abc/def@host` is more likely a token with a slash, and `abc` must not go to a resolver.
 */
const WITH_PATH =
  /^([a-z]+:\/\/)(?:([^/]*)@)?((?:[^/@]*[.\]][^/@]*|[^/@:]+:\d+|localhost|[^/@]+(?=\/@))\/.*)$/s;

const ADDRESS = /^([a-z]+:\/\/)(?:(.*)@)?(.*)$/s;

/**
 * Separates a list of addresses from the credentials in it. The first credentials apply to all.
 *
 * @returns the options, or what is wrong with the list, in words that quote no part of it
 */
export function parseAddresses(list: string): NatsOptions | string {
  const addresses: string[] = [];
  let login: string | undefined;
  for (const address of list.split(SEPARATOR)) {
    const [, scheme = '', own, rest = ''] = WITH_PATH.exec(address) ?? ADDRESS.exec(address) ?? [];
    if (own?.includes('/') === true) {
      return 'the address has a "/" before an "@": write "/" in a password or token as %2F, and "@" in a path as %40';
    }
    if (rest.includes(',') || !URL.canParse(scheme + rest)) {
      return 'expected the address of a NATS server, such as wss://nats.example';
    }
    addresses.push(scheme + rest);
    login ??= own;
  }
  const nats = addresses.join(',');
  if (login === undefined) return { nats };
  const colon = login.indexOf(':');
  if (colon < 0) return { nats, token: decoded(login) };
  return { nats, user: decoded(login.slice(0, colon)), password: decoded(login.slice(colon + 1)) };
}

/** Text that is not valid percent-encoding was not encoded, and is taken literally. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The addresses for a message: without their queries, where proxies take tokens. */
export function printable(addresses: string): string {
  return hideCredentials(addresses).replaceAll(/[?#][^,]*/g, '');
}
