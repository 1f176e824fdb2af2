/**
 * Reads HTTP/1.1 responses by llhttp, the parser of Node.js, which undici carries as a WebAssembly
 * module. This file is the part that undici has in JavaScript: buffers, callbacks, error texts.
 */
import binary from 'undici/lib/llhttp/llhttp-wasm.js';
import { binaryString, bytesOf } from './byte-strings.ts';

/** What the bytes of a connection say, in order. */
export type HttpEvent =
  | {
      readonly type: 'head';
      readonly status: number;
      readonly statusText: string;
      readonly headers: readonly (readonly [string, string])[];
    }
  | { readonly type: 'body'; readonly bytes: Uint8Array<ArrayBuffer> }
  /** The response is complete; `keepAlive`: the connection can take another request. */
  | { readonly type: 'end'; readonly keepAlive: boolean }
  /** What follows is no HTTP, or ended too early: nothing more can be read. */
  | { readonly type: 'error'; readonly reason: string };

/** The functions of the module that are used here; pointers and lengths are numbers. */
interface Llhttp {
  readonly memory: WebAssembly.Memory;
  _initialize(): void;
  malloc(size: number): number;
  free(pointer: number): void;
  llhttp_alloc(type: number): number;
  llhttp_free(parser: number): void;
  llhttp_execute(parser: number, data: number, length: number): number;
  llhttp_finish(parser: number): number;
  llhttp_should_keep_alive(parser: number): number;
  llhttp_get_error_reason(parser: number): number;
  llhttp_set_lenient_optional_cr_before_lf(parser: number, on: number): void;
}

/** llhttp's type of a parser of responses. */
const TYPE_RESPONSE = 2;

/** The longest head that is taken, in bytes; browsers refuse more, too. */
const MAX_HEAD = 256 * 1024;

const LINE_FEED = 0x0a;

const parsers = new Map<number, ResponseParser>();
let loaded: Llhttp | undefined;

function parserAt(pointer: number): ResponseParser {
  const parser = parsers.get(pointer);
  if (parser === undefined) throw new Error('llhttp calls a parser that does not exist');
  return parser;
}

function load(): Llhttp {
  if (loaded !== undefined) return loaded;
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary), {
    env: {
      wasm_on_message_begin: () => 0,
      wasm_on_url: () => 0,
      wasm_on_status: (parser: number, at: number, length: number) =>
        parserAt(parser).onText('status', at, length),
      wasm_on_header_field: (parser: number, at: number, length: number) =>
        parserAt(parser).onText('name', at, length),
      wasm_on_header_value: (parser: number, at: number, length: number) =>
        parserAt(parser).onText('value', at, length),
      wasm_on_headers_complete: (parser: number, status: number) => parserAt(parser).onHead(status),
      wasm_on_body: (parser: number, at: number, length: number) =>
        parserAt(parser).onBody(at, length),
      wasm_on_message_complete: (parser: number) => parserAt(parser).onEnd(),
    },
  });
  // cast: the module is pinned, and these are its functions.
  loaded = exports as unknown as Llhttp;
  loaded._initialize();
  return loaded;
}

/** Parses the responses that arrive on one connection. */
export class ResponseParser {
  /** Whether the next response has a head only: it answers HEAD. */
  #headOnly = false;
  /** The part of the response that the next bytes belong to. */
  #part: 'status' | 'headers' | 'body' = 'body';
  /** The start of a header line whose end has not arrived. */
  #line = '';
  /** The response's first `Content-Length`. */
  #length: string | undefined;
  readonly #llhttp = load();
  readonly #parser: number;
  #events: HttpEvent[] = [];
  #chunk: Uint8Array<ArrayBuffer> = new Uint8Array();
  /** Where in the module's memory the chunk lies. */
  #at = 0;
  #status = 0;
  #statusText = '';
  #headers: [string, string][] = [];
  #headSize = 0;
  /** Whether a header's value has begun, so that the next name is another header's. */
  #inValue = true;

  constructor() {
    this.#parser = this.#llhttp.llhttp_alloc(TYPE_RESPONSE);
    // Browsers take a bare line feed for a line's end, and small servers rely on it.
    this.#llhttp.llhttp_set_lenient_optional_cr_before_lf(this.#parser, 1);
    parsers.set(this.#parser, this);
  }

  /** Prepares for the response to a request with this method. */
  expect(method: string): void {
    this.#headOnly = method === 'HEAD';
    this.#part = 'status';
  }

  /** Takes what has arrived; the bodies in the result are parts of `chunk`. */
  push(chunk: Uint8Array<ArrayBuffer>): HttpEvent[] {
    const events: HttpEvent[] = [];
    let rest = chunk;
    while (rest.length > 0 && events.at(-1)?.type !== 'error') {
      // The head is parsed line by line, so that repeated lengths can be removed from it.
      const lineEnd = this.#part === 'body' ? 0 : rest.indexOf(LINE_FEED) + 1;
      const piece = lineEnd === 0 ? rest : rest.subarray(0, lineEnd);
      rest = rest.subarray(piece.length);
      const parsed = this.#part === 'headers' ? this.#pushHeader(piece) : this.#execute(piece);
      for (const event of parsed) events.push(event);
      if (this.#part === 'status' && lineEnd > 0) this.#part = 'headers';
    }
    return events;
  }

  /** Takes a header line, or a part of one. */
  #pushHeader(piece: Uint8Array): HttpEvent[] {
    const line = this.#line + binaryString(piece);
    if (this.#headSize + line.length > MAX_HEAD) {
      return [{ type: 'error', reason: `its headers are larger than ${MAX_HEAD / 1024} KiB` }];
    }
    this.#line = line.endsWith('\n') ? '' : line;
    if (this.#line !== '') return [];
    const [, list] = /^content-length:(.*)/i.exec(line) ?? [];
    if (list === undefined) return this.#execute(bytesOf(line));
    // llhttp rejects every repetition, but browsers accept equal values (RFC 9110, section 8.6).
    const lengths = list.split(',').map((length) => length.trim());
    const isFirst = this.#length === undefined;
    this.#length ??= lengths[0];
    if (lengths.some((length) => length !== this.#length)) {
      return [{ type: 'error', reason: 'it has conflicting Content-Length headers' }];
    }
    return isFirst ? this.#execute(bytesOf(`Content-Length: ${this.#length}\r\n`)) : [];
  }

  #execute(chunk: Uint8Array<ArrayBuffer>): HttpEvent[] {
    const llhttp = this.#llhttp;
    this.#chunk = chunk;
    this.#at = llhttp.malloc(chunk.length);
    new Uint8Array(llhttp.memory.buffer).set(chunk, this.#at);
    try {
      return this.#finished(llhttp.llhttp_execute(this.#parser, this.#at, chunk.length));
    } finally {
      llhttp.free(this.#at);
    }
  }

  /** The peer sends no more, which is how some responses end. */
  finish(): HttpEvent[] {
    return this.#finished(this.#llhttp.llhttp_finish(this.#parser));
  }

  /** Frees the parser, which cannot be used any more. */
  free(): void {
    if (parsers.delete(this.#parser)) this.#llhttp.llhttp_free(this.#parser);
  }

  /** @internal */
  onText(what: 'status' | 'name' | 'value', at: number, length: number): number {
    this.#headSize += length;
    if (this.#headSize > MAX_HEAD) return -1;
    const start = at - this.#at;
    // Headers are bytes, which fetch's Headers hold as the characters of the same numbers.
    const text = binaryString(this.#chunk.subarray(start, start + length));
    const header = this.#headers.at(-1);
    // Each of them may come in pieces.
    if (what === 'status') this.#statusText += text;
    else if (what === 'name' && (this.#inValue || header === undefined)) {
      this.#headers.push([text, '']);
    } else if (header !== undefined) header[what === 'name' ? 0 : 1] += text;
    if (what !== 'status') this.#inValue = what === 'value';
    return 0;
  }

  /** @internal */
  onHead(status: number): number {
    this.#status = status;
    // Provisional responses, such as 103, are followed by the one that counts.
    if (status >= 200) {
      this.#part = 'body';
      const [statusText, headers] = [this.#statusText, this.#headers];
      this.#events.push({ type: 'head', status, statusText, headers });
    }
    this.#forgetHead();
    return this.#headOnly ? 1 : 0;
  }

  /** @internal */
  onBody(at: number, length: number): number {
    const start = at - this.#at;
    this.#events.push({ type: 'body', bytes: this.#chunk.subarray(start, start + length) });
    return 0;
  }

  /** @internal */
  onEnd(): number {
    if (this.#status >= 200) {
      const keepAlive = this.#llhttp.llhttp_should_keep_alive(this.#parser) === 1;
      this.#events.push({ type: 'end', keepAlive });
    }
    // Trailers come as headers do, and are not the next response's.
    this.#forgetHead();
    return 0;
  }

  #forgetHead(): void {
    this.#headers = [];
    this.#statusText = '';
    this.#headSize = 0;
    this.#length = undefined;
    this.#inValue = true;
  }

  #finished(error: number): HttpEvent[] {
    // Many small servers send a byte too many behind a response that is complete.
    if (error !== 0) this.#events.push({ type: 'error', reason: this.#reason() });
    const events = this.#events;
    this.#events = [];
    return events;
  }

  #reason(): string {
    const at = this.#llhttp.llhttp_get_error_reason(this.#parser);
    const memory = new Uint8Array(this.#llhttp.memory.buffer);
    return at === 0 ? 'unknown error' : binaryString(memory.slice(at, memory.indexOf(0, at)));
  }
}
