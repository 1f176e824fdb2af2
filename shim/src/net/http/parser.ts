/** Parses the HTTP/1.1 messages of a connection with llhttp, within limits on their size. */
import { binaryString, bytesOf } from './byte-strings.ts';
import { HttpError, type HttpFailure } from './errors.ts';
import { Llhttp } from './llhttp.ts';
import { escapeBytes, isToken, type Field } from './message.ts';

/** The start line and the headers of a message. */
export interface Head {
  /** Of a request; empty in a response. */
  readonly method: string;
  /** Of a request, with bytes above 127 percent-encoded; empty in a response. */
  readonly target: string;
  /** Of a response; 0 in a request. */
  readonly status: number;
  readonly statusText: string;
  /** Such as `1.1`. */
  readonly version: string;
  readonly headers: readonly Field[];
  /** Whether the connection can carry another message after this one. */
  readonly keepAlive: boolean;
}

/** What the bytes of a connection say, in order. Nothing follows an error. */
export type HttpEvent =
  | { readonly type: 'head'; readonly head: Head }
  | { readonly type: 'body'; readonly bytes: Uint8Array<ArrayBuffer> }
  | { readonly type: 'end'; readonly trailers: readonly Field[] }
  | { readonly type: 'error'; readonly error: HttpError };

/** The largest head, and the largest trailer section, in bytes. Browsers have the same for responses. */
export const maxHeadSize = { request: 64 * 1024, response: 256 * 1024 } as const;

/** The longest method, in bytes. */
const MAX_METHOD = 64;

/** The bytes of a field's line that are neither its name nor its value. */
const FIELD_OVERHEAD = ': \r\n'.length;

const LINE_FEED = 0x0a;

/** Parses the requests, or the responses, that arrive on one connection. */
export class MessageParser {
  readonly #kind: 'request' | 'response';
  readonly #llhttp: Llhttp;
  #events: HttpEvent[] = [];
  #hasFailed = false;
  /** The part of the message that the next bytes belong to. Trailers count as the body. */
  #part: 'start' | 'headers' | 'body' = 'start';
  /** The bytes of the head so far, and later those of the trailers. */
  #size = 0;
  /** The start of a line whose end has not arrived. */
  #line = '';
  /** The method of the request, or of the request that the response answers. */
  #method = '';
  #target = '';
  #statusText = '';
  #fields: [string, string][] = [];
  /** Whether a field's value has begun, so that the next name is another field's. */
  #inValue = true;
  /** The response's first `Content-Length`. */
  #length: string | undefined;
  /** Whether the response is a 1xx, which the final one follows. */
  #isInformational = false;

  constructor(kind: 'request' | 'response') {
    this.#kind = kind;
    this.#llhttp = new Llhttp(kind, {
      onText: (what, bytes) => this.#onText(what, bytes),
      onHead: (head) => this.#onHead(head),
      onBody: (bytes) => this.#events.push({ type: 'body', bytes }),
      onEnd: () => this.#onEnd(),
    });
  }

  /** Whether no message has begun. */
  get isIdle(): boolean {
    return this.#part === 'start' && this.#size === 0;
  }

  /** Prepares for the response to a request with this method. */
  expect(method: string): void {
    this.#method = method;
  }

  /** Takes what has arrived. The bodies in the result are parts of `chunk`. */
  push(chunk: Uint8Array<ArrayBuffer>): HttpEvent[] {
    for (let rest = chunk; rest.length > 0 && !this.#hasFailed;) {
      rest = rest.subarray(this.#part === 'body' ? this.#execute(rest) : this.#pushHead(rest));
    }
    return this.#takeEvents();
  }

  /** Takes the end of the connection, which is how some responses end. */
  finish(): HttpEvent[] {
    if (!this.#hasFailed) this.#llhttp.finish();
    return this.#takeEvents();
  }

  /** Frees the parser, which must not be used afterwards. */
  free(): void {
    this.#llhttp.free();
  }

  /** @returns how many of the bytes it has taken */
  #pushHead(bytes: Uint8Array<ArrayBuffer>): number {
    const isRequest = this.#kind === 'request';
    const isStart = this.#part === 'start';
    const allowed = bytes.subarray(0, maxHeadSize[this.#kind] - this.#size);
    if (allowed.length === 0) {
      if (isRequest && isStart) this.#failSize('target-too-long', 'request line is');
      else this.#failSize('head-too-large', 'headers are');
      return 0;
    }
    const lineEnd = isRequest && !isStart ? 0 : allowed.indexOf(LINE_FEED) + 1;
    const piece = lineEnd === 0 ? allowed : allowed.subarray(0, lineEnd);
    this.#size += piece.length;
    if (isRequest && !isStart) return this.#execute(piece);
    if (isRequest) {
      this.#pushRequestLine(piece, lineEnd > 0);
    } else if (isStart) {
      if (lineEnd > 0) this.#part = 'headers';
      this.#execute(piece);
    } else {
      this.#pushResponseHeader(piece, lineEnd > 0);
    }
    return piece.length;
  }

  /** llhttp knows a fixed list of methods and only ASCII, so it gets a line that has neither. */
  #pushRequestLine(piece: Uint8Array, isComplete: boolean): void {
    const isMethodNew = this.#line.length <= MAX_METHOD;
    this.#line += binaryString(piece);
    if (this.#line === '\r') return;
    // Some clients send an empty line after a body (RFC 9112, section 2.2).
    if (this.#line === '\r\n') {
      this.#line = '';
      this.#size = 0;
      return;
    }
    if (isMethodNew) {
      [this.#method = ''] = this.#line.slice(0, MAX_METHOD + 1).split(' ', 1);
      if (this.#method.length > MAX_METHOD || !isToken(this.#method)) {
        this.#fail('protocol', 'it does not begin with a method');
        return;
      }
    }
    if (!isComplete) return;
    const rest = escapeBytes(this.#line.slice(this.#method.length));
    [this.#target = ''] = rest.trimStart().split(' ', 1);
    this.#line = '';
    this.#part = 'headers';
    this.#execute(bytesOf((this.#method === 'CONNECT' ? 'CONNECT' : 'POST') + rest));
  }

  /** llhttp rejects every repeated length, but browsers accept equal ones (RFC 9110, section 8.6). */
  #pushResponseHeader(piece: Uint8Array, isComplete: boolean): void {
    const line = this.#line + binaryString(piece);
    this.#line = isComplete ? '' : line;
    if (!isComplete) return;
    const [, list] = /^content-length:(.*)/i.exec(line) ?? [];
    if (list === undefined) {
      this.#execute(bytesOf(line));
      return;
    }
    const lengths = list.split(',').map((length) => length.trim());
    const isFirst = this.#length === undefined;
    this.#length ??= lengths[0];
    if (lengths.some((length) => length !== this.#length)) {
      this.#fail('protocol', 'it has conflicting Content-Length headers');
    } else if (isFirst) {
      this.#execute(bytesOf(`Content-Length: ${this.#length}\r\n`));
    }
  }

  /** @returns how many of the bytes belong to the current message */
  #execute(bytes: Uint8Array<ArrayBuffer>): number {
    const used = this.#llhttp.execute(bytes);
    if (typeof used === 'number') return used;
    this.#fail('protocol', used);
    return bytes.length;
  }

  #onText(what: 'status' | 'name' | 'value', bytes: Uint8Array): boolean {
    const text = binaryString(bytes);
    if (what === 'status') {
      this.#statusText += text;
      return true;
    }
    const field = what === 'name' && this.#inValue ? undefined : this.#fields.at(-1);
    if (field === undefined) this.#fields.push([text, '']);
    else field[what === 'name' ? 0 : 1] += text;
    this.#inValue = what === 'value';
    if (this.#part !== 'body') return true;
    this.#size += text.length + (field === undefined ? FIELD_OVERHEAD : 0);
    if (this.#size <= maxHeadSize[this.#kind]) return true;
    this.#failSize('trailers-too-large', 'trailers are');
    return false;
  }

  #onHead(parsed: Pick<Head, 'status' | 'version' | 'keepAlive'>): boolean {
    const { status, version } = parsed;
    const [method, target, statusText] = [this.#method, this.#target, this.#statusText];
    const headers = this.#takeFields();
    this.#part = 'body';
    const isResponse = this.#kind === 'response';
    this.#isInformational = isResponse && status < 200;
    if (isResponse && (status < 100 || status === 101)) {
      this.#fail('protocol', `its status is ${status}`);
    }
    // What follows a CONNECT that has succeeded is not HTTP.
    const isTunnel = method === 'CONNECT' && status < 300;
    const keepAlive = parsed.keepAlive && !isTunnel;
    if (!this.#isInformational) {
      const head = { method, target, status, statusText, version, headers, keepAlive };
      this.#events.push({ type: 'head', head });
    }
    return !isResponse || (method !== 'HEAD' && !isTunnel);
  }

  #onEnd(): void {
    const trailers = this.#takeFields();
    if (!this.#isInformational) this.#events.push({ type: 'end', trailers });
    this.#part = 'start';
  }

  #takeFields(): Field[] {
    const fields = this.#fields;
    for (const field of fields) field[1] = withoutTrailingSpace(field[1]);
    this.#fields = [];
    this.#inValue = true;
    this.#size = 0;
    this.#statusText = '';
    this.#length = undefined;
    return fields;
  }

  #takeEvents(): HttpEvent[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }

  #failSize(failure: HttpFailure, subject: string): void {
    this.#fail(failure, `its ${subject} larger than ${maxHeadSize[this.#kind] / 1024} KiB`);
  }

  #fail(failure: HttpFailure, reason: string): void {
    if (!this.#hasFailed)
      this.#events.push({ type: 'error', error: new HttpError(failure, reason) });
    this.#hasFailed = true;
  }
}

/** `trimEnd` would also remove the byte 0xa0, which can be part of a UTF-8 character. */
function withoutTrailingSpace(value: string): string {
  let end = value.length;
  while (value[end - 1] === ' ' || value[end - 1] === '\t') end--;
  return value.slice(0, end);
}
