/** The requests and responses of wasi:http 0.2. */
import { WitError } from '../../../abi/errors.ts';
import type * as wit from '../../../generated/http.ts';
import type { Pollable } from '../../../generated/io.ts';
import type { Host } from '../../../host/host.ts';
import { Body } from '../../../net/http/body.ts';
import { HttpError } from '../../../net/http/errors.ts';
import type { Exchange, ServerRequest } from '../../../net/http/exchange.ts';
import { contentLengthOf, type Field, type HttpResponse } from '../../../net/http/message.ts';
import { condition, Signal } from '../../../net/readiness.ts';
import { ReadinessPollable } from '../../io.ts';
import { sendErrorCodeOf, type MessageKind } from '../error-codes.ts';
import { Fields } from '../fields.ts';
import type { RequestOptions } from '../request-options.ts';
import { refused, RequestTarget } from '../request-target.ts';
import { respond, respondWithCode, respondWithError } from '../respond.ts';
import type { Router } from '../router.ts';
import { IncomingBody, OutgoingBody } from './bodies.ts';

/**
 * How much a program may write before the body is read. Some write all of a body before they hand
 * over its message, and wasmtime buffers as much.
 */
const OUTGOING_CAPACITY = 2 * 1024 * 1024;

/** What requests and responses from the network have in common. */
class IncomingMessage {
  readonly #kind: MessageKind;
  readonly #headers: readonly Field[];
  /** Until the program takes it. */
  #body: Body | undefined;

  constructor(kind: MessageKind, { headers, body }: ServerRequest | HttpResponse) {
    this.#kind = kind;
    this.#headers = headers;
    this.#body = body;
  }

  headers(): Fields {
    return Fields.received('0.2', this.#headers);
  }

  consume(): IncomingBody {
    if (this.#body === undefined) throw refused;
    const body = new IncomingBody(this.#body, this.#kind);
    this.#body = undefined;
    return body;
  }

  [Symbol.dispose](): void {
    this.#body?.cancel();
  }
}

/** `incoming-request`. */
export class IncomingRequest extends IncomingMessage implements wit.IncomingRequest {
  readonly #target: RequestTarget;

  constructor(request: ServerRequest) {
    super('request', request);
    this.#target = RequestTarget.of(request);
  }

  method(): wit.Method {
    return this.#target.method;
  }

  pathWithQuery(): string | undefined {
    return this.#target.path;
  }

  scheme(): wit.Scheme | undefined {
    return this.#target.scheme;
  }

  authority(): string | undefined {
    return this.#target.authority;
  }
}

class IncomingResponse extends IncomingMessage implements wit.IncomingResponse {
  readonly #status: number;

  constructor(response: HttpResponse) {
    super('response', response);
    this.#status = response.status;
  }

  status(): number {
    return this.#status;
  }
}

/** What requests and responses from the program have in common. */
class OutgoingMessage {
  readonly #kind: MessageKind;
  readonly #headers: Fields;
  /** There once the program has asked for it. */
  #body: Body | undefined;

  constructor(kind: MessageKind, headers: Fields) {
    this.#kind = kind;
    this.#headers = headers;
  }

  /** The headers and the body to send. */
  parts(): { headers: Field[]; body: Body } {
    return { headers: this.#headers.list, body: this.#body ?? Body.of() };
  }

  headers(): Fields {
    return this.#headers.view();
  }

  body(): OutgoingBody {
    const length = contentLengthOf(this.#headers.list);
    if (this.#body !== undefined || Number.isNaN(length)) throw refused;
    this.#body = new Body({ capacity: OUTGOING_CAPACITY, length });
    return new OutgoingBody(this.#body, this.#kind);
  }

  [Symbol.dispose](): void {
    this.#body?.cancel();
  }
}

/** `outgoing-request`. */
export class OutgoingRequest extends OutgoingMessage implements wit.OutgoingRequest {
  readonly #target = new RequestTarget();

  constructor(headers: Fields) {
    super('request', headers);
  }

  /** `outgoing-handler.handle`. */
  send(router: Router, options: RequestOptions | undefined): wit.FutureIncomingResponse {
    const { headers, body } = this.parts();
    const controller = new AbortController();
    const how = { signal: controller.signal, timeouts: options?.timeouts };
    try {
      return new FutureResponse(router.send(this.#target, headers, body, how), controller);
    } catch (error) {
      body.cancel();
      throw new WitError(sendErrorCodeOf(error));
    }
  }

  method(): wit.Method {
    return this.#target.method;
  }

  setMethod(method: wit.Method): void {
    this.#target.setMethod(method);
  }

  pathWithQuery(): string | undefined {
    return this.#target.path;
  }

  setPathWithQuery(path: string | undefined): void {
    this.#target.setPath(path);
  }

  scheme(): wit.Scheme | undefined {
    return this.#target.scheme;
  }

  setScheme(scheme: wit.Scheme | undefined): void {
    this.#target.setScheme(scheme);
  }

  authority(): string | undefined {
    return this.#target.authority;
  }

  setAuthority(authority: string | undefined): void {
    this.#target.setAuthority(authority);
  }
}

/** `outgoing-response`. */
export class OutgoingResponse extends OutgoingMessage implements wit.OutgoingResponse {
  #status = 200;

  constructor(headers: Fields) {
    super('response', headers);
  }

  statusCode(): number {
    return this.#status;
  }

  setStatusCode(status: number): void {
    if (status < 100 || status > 999) throw refused;
    this.#status = status;
  }
}

type ResponseResult =
  | { readonly tag: 'ok'; readonly val: IncomingResponse }
  | { readonly tag: 'err'; readonly val: wit.ErrorCode };

class FutureResponse implements wit.FutureIncomingResponse {
  readonly #controller: AbortController;
  readonly #settled = new Signal();
  #result: ResponseResult | 'pending' | 'taken' = 'pending';

  constructor(response: Promise<HttpResponse>, controller: AbortController) {
    this.#controller = controller;
    response.then(
      (received) => this.#settle({ tag: 'ok', val: new IncomingResponse(received) }),
      (error: unknown) => this.#settle({ tag: 'err', val: sendErrorCodeOf(error) }),
    );
  }

  subscribe(): Pollable {
    return new ReadinessPollable(condition(() => this.#result !== 'pending', this.#settled));
  }

  get(): ReturnType<wit.FutureIncomingResponse['get']> {
    const result = this.#result;
    if (result === 'pending') return undefined;
    this.#result = 'taken';
    return result === 'taken' ? { tag: 'err' } : { tag: 'ok', val: result };
  }

  [Symbol.dispose](): void {
    const result = this.#result;
    if (result === 'pending') this.#controller.abort(new HttpError('aborted', 'it was cancelled'));
    else if (result !== 'taken' && result.tag === 'ok') result.val[Symbol.dispose]();
  }

  #settle(result: ResponseResult): void {
    this.#result = result;
    if (this.#controller.signal.aborted) this[Symbol.dispose]();
    this.#settled.fire();
  }
}

/** `response-outparam`. */
export class ResponseOutparam implements wit.ResponseOutparam {
  readonly #host: Host;
  readonly #exchange: Exchange;

  constructor(host: Host, exchange: Exchange) {
    this.#host = host;
    this.#exchange = exchange;
  }

  sendInformational(status: number, headers: Fields): void {
    // After 101, the connection would no longer be HTTP.
    if (status < 100 || status > 199 || status === 101) {
      throw new WitError({ tag: 'HTTP-protocol-error' });
    }
    if (!this.#exchange.inform(status, headers.list)) {
      throw new WitError({ tag: 'connection-write-timeout' });
    }
  }

  set(response: OutgoingResponse): void {
    void respond(this.#exchange, { status: response.statusCode(), ...response.parts() });
  }

  fail(code: wit.ErrorCode): void {
    respondWithCode(this.#exchange, code);
  }

  /** Waits for a turn, because a handler that ends now gets a more telling answer. */
  [Symbol.dispose](): void {
    void this.#host
      .nextTask()
      .then(() => respondWithError(this.#exchange, 'dropped its response-outparam'));
  }
}
