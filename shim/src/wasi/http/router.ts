/** Decides how a program's request reaches its server: over the node's TCP, or by the browser's `fetch`. */
import { hostNumber, isLoopback } from '../../net/address.ts';
import { parseHostName } from '../../net/directory/resolve.ts';
import { NetError } from '../../net/errors.ts';
import type { Body } from '../../net/http/body.ts';
import { sendByFetch } from '../../net/http/browser-fetch.ts';
import { binaryString } from '../../net/http/byte-strings.ts';
import { HttpClient, type Origin, type SendOptions } from '../../net/http/client.ts';
import { asError } from '../../net/http/errors.ts';
import {
  escapeBytes,
  parseAuthority,
  type Field,
  type HttpResponse,
} from '../../net/http/message.ts';
import { Destinations, LOCALHOST } from '../../net/outside/destinations.ts';
import type { Stack } from '../../net/stack.ts';
import { connectSocket } from '../../net/tcp/connect.ts';
import { CodedError } from './error-codes.ts';
import type { RequestTarget } from './request-target.ts';

/** What a node's requests may reach. */
export interface Reach {
  readonly stack: Stack;
  /** The node's option `connect`: the servers outside the browser. */
  readonly connect?: readonly string[] | undefined;
  /** Whether the stack has a gateway to those servers. */
  readonly hasGateway?: boolean;
}

const defaultPorts = { http: 80, https: 443 } as const;

/** Sends the requests of all instances of one node. */
export class Router {
  readonly #stack: Stack;
  readonly #client: HttpClient;
  readonly #destinations: Destinations;
  readonly #hasGateway: boolean;

  constructor({ stack, connect = [], hasGateway = false }: Reach) {
    this.#stack = stack;
    this.#client = new HttpClient((origin, signal) => connectSocket(stack, origin, signal));
    this.#destinations = new Destinations(connect);
    this.#hasGateway = hasGateway;
  }

  /**
   * Sends a request, as `HttpClient.send` does.
   *
   * @throws CodedError immediately, not by the promise, if the request is not valid
   */
  send(
    target: RequestTarget,
    headers: readonly Field[],
    body: Body,
    options: SendOptions,
  ): Promise<HttpResponse> {
    const { methodName: method, authority = '' } = target;
    const scheme = target.schemeName?.toLowerCase();
    if (scheme !== undefined && scheme !== 'http' && scheme !== 'https') {
      throw new CodedError({ tag: 'HTTP-protocol-error' });
    }
    const server = parseAuthority(authority);
    if (server === undefined) throw new CodedError({ tag: 'HTTP-request-URI-invalid' });
    const host = authority.slice(authority.indexOf('@') + 1);
    const request = {
      method,
      target: method === 'CONNECT' ? host : originForm(target.path ?? ''),
      headers: [['Host', host] as const, ...headers],
      body,
    };
    const originFor = (chosen: keyof typeof defaultPorts): Origin => ({
      host: server.host,
      port: server.port ?? defaultPorts[chosen],
    });
    return this.#route(scheme, originFor).then(
      (way) =>
        way === 'tcp'
          ? this.#client.send(originFor('http'), request, options)
          : sendByFetch(`${way}://${host}`, request, options),
      (error: unknown) => {
        body.cancel();
        options.onsent?.(asError(error));
        throw error;
      },
    );
  }

  /** @returns `tcp`, or the scheme for the browser's `fetch` */
  async #route(
    scheme: 'http' | 'https' | undefined,
    originFor: (scheme: 'http' | 'https') => Origin,
  ): Promise<'tcp' | 'http' | 'https'> {
    // Nodes have no TLS. As in wasmtime, a request without a scheme uses it where it can.
    if (scheme !== 'http' && (await this.#isOutside(originFor('https')))) return 'https';
    if (scheme === 'https') {
      const isNode = await this.#isNode(originFor('https').host);
      throw new CodedError({ tag: isNode ? 'TLS-protocol-error' : 'HTTP-request-denied' });
    }
    return !this.#hasGateway && (await this.#isOutside(originFor('http'))) ? 'http' : 'tcp';
  }

  /** Whether `connect` lists the server. The name of a node takes precedence, as for sockets. */
  async #isOutside({ host, port }: Origin): Promise<boolean> {
    const parsed = parseHostName(host);
    if (parsed.kind === 'name') {
      return this.#destinations.allowsName(parsed.name, port) && !(await this.#isNode(host));
    }
    // A gateway checks that an address is public before it lets `*` stand for it; `fetch` does not.
    return parsed.addresses.some(
      (address) =>
        this.#destinations.saysAddress({ address, port }) ||
        (isLoopback(address) && this.#destinations.saysName(LOCALHOST, port)),
    );
  }

  async #isNode(host: string): Promise<boolean> {
    try {
      const addresses = await this.#stack.resolve(host);
      return addresses.some((address) => isLoopback(address) || hostNumber(address) !== undefined);
    } catch (error) {
      if (error instanceof NetError) return false;
      throw error;
    }
  }
}

/** The path and query as they are sent: never empty, without a fragment, and in ASCII. */
function originForm(pathWithQuery: string): string {
  const [path = ''] = pathWithQuery.split('#', 1);
  if (!/^([/?]|\*?$)/.test(path)) throw new CodedError({ tag: 'HTTP-request-URI-invalid' });
  const escaped = escapeBytes(binaryString(new TextEncoder().encode(path)));
  return /^[/*]/.test(escaped) ? escaped : `/${escaped}`;
}
