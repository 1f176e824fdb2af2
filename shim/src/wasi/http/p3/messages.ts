/** The requests and responses of wasi:http 0.3, which are the same in both directions. */
import { WitError } from '../../../abi/errors.ts';
import type * as wit from '../../../generated/p3/http.ts';
import { asError } from '../../../net/http/errors.ts';
import type { Exchange, ServerRequest } from '../../../net/http/exchange.ts';
import { contentLengthOf } from '../../../net/http/message.ts';
import { sendErrorCodeOf } from '../error-codes.ts';
import { Fields } from '../fields.ts';
import type { RequestOptions } from '../request-options.ts';
import { refused, RequestTarget } from '../request-target.ts';
import { respond } from '../respond.ts';
import type { Router } from '../router.ts';
import { NetworkContents, type Contents } from './contents.ts';

/** What requests and responses have in common. */
export class Message {
  readonly contents: Contents;
  protected readonly headers: Fields;

  constructor(headers: Fields, contents: Contents) {
    this.headers = headers;
    this.contents = contents;
  }

  getHeaders(): Fields {
    return this.headers.view();
  }

  [Symbol.dispose](): void {
    this.contents.drop();
  }
}

/** `request`. */
export class Request extends Message implements wit.Request {
  readonly #options: RequestOptions | undefined;
  readonly #target: RequestTarget;

  constructor(
    headers: Fields,
    contents: Contents,
    options: RequestOptions | undefined,
    target = new RequestTarget(),
  ) {
    super(headers, contents);
    this.#options = options;
    this.#target = target;
  }

  /** A request from the network. */
  static of(request: ServerRequest): Request {
    const headers = Fields.received('0.3', request.headers);
    const contents = new NetworkContents('request', request.body);
    return new Request(headers, contents, undefined, RequestTarget.of(request));
  }

  /** `client.send`. */
  async send(router: Router, signal: AbortSignal): Promise<Response> {
    const { list } = this.headers;
    const { body, onsent } = this.contents.send(contentLengthOf(list));
    try {
      const how = { signal, timeouts: this.#options?.timeouts, onsent };
      const response = await router.send(this.#target, list, body, how);
      const contents = new NetworkContents('response', response.body);
      return new Response(Fields.received('0.3', response.headers), contents, response.status);
    } catch (error) {
      body.cancel();
      onsent(asError(error));
      throw new WitError(sendErrorCodeOf(error));
    }
  }

  getMethod(): wit.Method {
    return this.#target.method;
  }

  setMethod(method: wit.Method): void {
    this.#target.setMethod(method);
  }

  getPathWithQuery(): string | undefined {
    return this.#target.path;
  }

  setPathWithQuery(path: string | undefined): void {
    this.#target.setPath(path === '' ? '/' : path);
  }

  getScheme(): wit.Scheme | undefined {
    return this.#target.scheme;
  }

  setScheme(scheme: wit.Scheme | undefined): void {
    this.#target.setScheme(scheme);
  }

  getAuthority(): string | undefined {
    return this.#target.authority;
  }

  setAuthority(authority: string | undefined): void {
    this.#target.setAuthority(authority);
  }

  getOptions(): RequestOptions | undefined {
    return this.#options?.view();
  }
}

/** `response`. */
export class Response extends Message implements wit.Response {
  #status: number;

  constructor(headers: Fields, contents: Contents, status = 200) {
    super(headers, contents);
    this.#status = status;
  }

  /** Sends it as the answer to a request. */
  answer(exchange: Exchange): void {
    const headers = this.headers.list;
    // The length of a response to HEAD is that of a body that it does not have.
    const isBodiless = exchange.request.method === 'HEAD' || this.#status === 304;
    const { body, onsent } = this.contents.send(isBodiless ? undefined : contentLengthOf(headers));
    void respond(exchange, { status: this.#status, headers, body }).then(onsent);
  }

  getStatusCode(): number {
    return this.#status;
  }

  setStatusCode(status: number): void {
    if (status < 100 || status > 599) throw refused;
    this.#status = status;
  }
}
