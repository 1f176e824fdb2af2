/** The bodies of wasi:http 0.2, with their streams and trailers. */
import type { ByteSink } from '../../../abi/byte-sink.ts';
import { WitError } from '../../../abi/errors.ts';
import type { Readiness } from '../../../abi/readiness.ts';
import type * as wit from '../../../generated/http.ts';
import type { InputStream, OutputStream, Pollable } from '../../../generated/io.ts';
import type { Body } from '../../../net/http/body.ts';
import { asError } from '../../../net/http/errors.ts';
import { ByteInputStream, ByteOutputStream } from '../../io-streams.ts';
import { lastOperationFailed, MessageError, ReadinessPollable, streamClosed } from '../../io.ts';
import { errorCodeOf, type MessageKind } from '../error-codes.ts';
import { Fields } from '../fields.ts';
import { refused } from '../request-target.ts';

/** The error of a body's stream, in which `http-error-code` finds the code. */
export class BodyStreamError extends MessageError {
  readonly code: wit.ErrorCode;

  constructor(error: unknown, kind: MessageKind) {
    const code = errorCodeOf(error, kind);
    super(`${code.tag}: ${asError(error).message}`);
    this.code = code;
  }
}

/** `incoming-body`. */
export class IncomingBody implements wit.IncomingBody {
  readonly #body: Body;
  readonly #kind: MessageKind;
  #isStreamTaken = false;

  constructor(body: Body, kind: MessageKind) {
    this.#body = body;
    this.#kind = kind;
  }

  stream(): InputStream {
    if (this.#isStreamTaken) throw refused;
    this.#isStreamTaken = true;
    this.#body.demand();
    return new BodyInput(this.#body, this.#kind);
  }

  finish(): wit.FutureTrailers {
    this.#body.demand();
    this.#body.discard();
    return new FutureTrailers(this.#body, this.#kind);
  }

  [Symbol.dispose](): void {
    this.#body.cancel();
  }
}

class BodyInput extends ByteInputStream {
  protected override readonly readiness: Readiness;
  readonly #body: Body;
  readonly #kind: MessageKind;
  #hasFailed = false;

  constructor(body: Body, kind: MessageKind) {
    super();
    this.readiness = body.readable;
    this.#body = body;
    this.#kind = kind;
  }

  override read(len: number, sink: ByteSink): void {
    const body = this.#body;
    if (body.available > 0) {
      if (len > 0) body.read(sink.allocate(Math.min(len, body.available)));
      return;
    }
    if (!body.closed.ready()) return;
    const error = body.end?.error;
    if (error === undefined || this.#hasFailed) throw streamClosed;
    this.#hasFailed = true;
    throw lastOperationFailed(new BodyStreamError(error, this.#kind));
  }
}

class FutureTrailers implements wit.FutureTrailers {
  readonly #body: Body;
  readonly #kind: MessageKind;
  #isTaken = false;

  constructor(body: Body, kind: MessageKind) {
    this.#body = body;
    this.#kind = kind;
  }

  subscribe(): Pollable {
    return new ReadinessPollable(this.#body.closed);
  }

  get(): ReturnType<wit.FutureTrailers['get']> {
    const { end } = this.#body;
    if (end === undefined) return undefined;
    if (this.#isTaken) return { tag: 'err' };
    this.#isTaken = true;
    if (end.error !== undefined) {
      return { tag: 'ok', val: { tag: 'err', val: errorCodeOf(end.error, this.#kind) } };
    }
    const trailers = end.trailers.length > 0 ? Fields.received('0.2', end.trailers) : undefined;
    return { tag: 'ok', val: { tag: 'ok', val: trailers } };
  }

  [Symbol.dispose](): void {
    this.#body.cancel();
  }
}

/** `outgoing-body`. */
export class OutgoingBody implements wit.OutgoingBody {
  readonly #body: Body;
  readonly #kind: MessageKind;
  #isStreamTaken = false;

  constructor(body: Body, kind: MessageKind) {
    this.#body = body;
    this.#kind = kind;
  }

  write(): OutputStream {
    if (this.#isStreamTaken) throw refused;
    this.#isStreamTaken = true;
    return new BodyOutput(this.#body, this.#kind);
  }

  finish(trailers: Fields | undefined): Promise<void> {
    try {
      this.#body.finish(trailers?.list);
    } catch (error) {
      throw new WitError(errorCodeOf(error, this.#kind));
    }
    return sent;
  }

  [Symbol.dispose](): void {
    this.#body.abandon();
  }
}

/**
 * Suspends the program for a microtask, in which the connection takes what was written. Otherwise it
 * would wait in the body for as long as the program computes.
 */
const sent = Promise.resolve();

class BodyOutput extends ByteOutputStream {
  protected override readonly readiness: Readiness;
  readonly #body: Body;
  readonly #kind: MessageKind;

  constructor(body: Body, kind: MessageKind) {
    super();
    this.readiness = body.writable;
    this.#body = body;
    this.#kind = kind;
  }

  protected override capacity(): number {
    if (this.#body.closed.ready()) throw streamClosed;
    return this.#body.room;
  }

  protected override accept(contents: Uint8Array): void {
    this.capacity();
    try {
      this.#body.write(contents, false);
    } catch (error) {
      throw lastOperationFailed(new BodyStreamError(error, this.#kind));
    }
  }

  override flush(): Promise<void> {
    this.capacity();
    return sent;
  }
}
