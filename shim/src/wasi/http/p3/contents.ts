/** The bodies of wasi:http 0.3: a stream of bytes and a future of trailers, from a program or the network. */
import { Future } from '../../../abi/async/future.ts';
import { Stream } from '../../../abi/async/stream.ts';
import type { ErrorCode } from '../../../generated/http.ts';
import type * as wit from '../../../generated/p3/http.ts';
import { Body } from '../../../net/http/body.ts';
import { asError } from '../../../net/http/errors.ts';
import { untilReady } from '../../../net/readiness.ts';
import type { Outcome } from '../../p3/streams.ts';
import { CodedError, errorCodeOf, type MessageKind } from '../error-codes.ts';
import { Fields } from '../fields.ts';

/** How a body has ended. */
export type Trailers =
  | { readonly tag: 'ok'; readonly val: wit.Fields | undefined }
  | { readonly tag: 'err'; readonly val: ErrorCode };

/** Whether a message was transmitted or handled. */
export type Result = Outcome<ErrorCode>;

/** The body of a message. It is consumed, sent or dropped, once. */
export interface Contents {
  /** `consume-body`. */
  consume(handled: Future<Result>): readonly [Stream<Uint8Array>, Future<Trailers>];
  /**
   * The body to send.
   *
   * @param length - the message's `Content-Length`
   * @returns also what is to be told how the transmission has ended
   */
  send(length: number | undefined): { body: Body; onsent: (error?: Error) => void };
  drop(): void;
}

/** A body that a program has given to `request.new` or `response.new`. */
export class ProgramContents implements Contents {
  /** Resolves to the result of the transmission. */
  readonly transmitted: Future<Result>;
  readonly #resolve: (result: Result) => void;
  readonly #kind: MessageKind;
  readonly #stream: Stream<Uint8Array>;
  readonly #isDeclared: boolean;
  readonly #trailers: Future<Trailers>;

  constructor(
    kind: MessageKind,
    stream: Stream<Uint8Array> | undefined,
    trailers: Future<Trailers>,
  ) {
    ({ future: this.transmitted, resolve: this.#resolve } = Future.withResolvers<Result>());
    this.#kind = kind;
    this.#stream = stream ?? Stream.empty();
    this.#isDeclared = stream !== undefined;
    this.#trailers = trailers;
  }

  consume(handled: Future<Result>): readonly [Stream<Uint8Array>, Future<Trailers>] {
    handled.read().then(this.#resolve, (error: unknown) => this.#report(asError(error)));
    return [this.#stream, this.#trailers];
  }

  send(length: number | undefined): { body: Body; onsent: (error?: Error) => void } {
    const body = new Body({ length, isDeclared: this.#isDeclared });
    const closed = untilReady(body.closed).then(() => this.#dropEnds());
    this.#fill(body).catch((error: unknown) => body.fail(asError(error)));
    // A message with a length is on its way before its stream ends, and may still turn out too long.
    const onsent = (error?: Error): void =>
      void closed.then(() => this.#report(body.end?.error ?? error));
    return { body, onsent };
  }

  drop(): void {
    this.#dropEnds();
    this.#report(undefined);
  }

  /** @throws what fails the body */
  async #fill(body: Body): Promise<void> {
    const trailers = this.#trailers.read().then(
      (result) => {
        if (result.tag === 'err') body.fail(new CodedError(result.val));
        else if (result.val instanceof Fields) return result.val.list;
        return undefined;
      },
      () => {
        if (!body.isCancelled) body.abandon();
        return undefined;
      },
    );
    const isAborted = await new Promise<boolean>((close) => {
      this.#stream.pipeTo({
        ready: () => body.writable.ready(),
        watch: (callback) => body.writable.watch(callback),
        // The length is checked for whole writes, so the room does not depend on it.
        room: () => (body.closed.ready() ? undefined : body.room),
        write: (bytes) => writes(body, bytes),
        close,
      });
    });
    if (body.closed.ready()) return;
    if (isAborted) body.abandon();
    else body.finish(await trailers);
  }

  #dropEnds(): void {
    this.#stream.drop();
    this.#trailers.drop();
  }

  #report(error: Error | undefined): void {
    this.#resolve(error ? { tag: 'err', val: errorCodeOf(error, this.#kind) } : { tag: 'ok' });
  }
}

/** Whether the body has taken the bytes. If they exceed its length, it has failed. */
function writes(body: Body, bytes: Uint8Array): boolean {
  try {
    body.write(bytes, false);
    return true;
  } catch {
    return false;
  }
}

/** The body of a message from the network. */
export class NetworkContents implements Contents {
  readonly #kind: MessageKind;
  readonly #body: Body;

  constructor(kind: MessageKind, body: Body) {
    this.#kind = kind;
    this.#body = body;
  }

  consume(handled: Future<Result>): readonly [Stream<Uint8Array>, Future<Trailers>] {
    const body = this.#body;
    // HTTP/1.1 has no way to tell the sender, but the program's write must complete.
    handled.read().catch(() => undefined);
    body.demand();
    let readers = 2;
    const leave = (): void => {
      if (--readers === 0) body.cancel();
    };
    const { future, resolve } = Future.withResolvers<Trailers>(leave);
    const stream = Stream.from<Uint8Array>({
      ready: () => body.readable.ready(),
      watch: (callback) => body.readable.watch(callback),
      read(limit, target) {
        if (body.available === 0) return false;
        if (limit > 0) body.read(target.allocate(Math.min(limit, body.available)));
        return true;
      },
      close: () => {
        // A program that has dropped the stream may still wait for the trailers.
        body.discard();
        leave();
        void untilReady(body.closed).then(() => resolve(this.#trailers()));
      },
    });
    return [stream, future];
  }

  send(): { body: Body; onsent: () => void } {
    this.#body.demand();
    return { body: this.#body, onsent: () => undefined };
  }

  drop(): void {
    this.#body.cancel();
  }

  #trailers(): Trailers {
    const { end, isCancelled } = this.#body;
    if (end === undefined || isCancelled)
      return { tag: 'err', val: { tag: 'connection-terminated' } };
    if (end.error !== undefined) return { tag: 'err', val: errorCodeOf(end.error, this.#kind) };
    const hasTrailers = end.trailers.length > 0;
    return { tag: 'ok', val: hasTrailers ? Fields.received('0.3', end.trailers) : undefined };
  }
}
