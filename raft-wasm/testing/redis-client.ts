/** A client of the Redis protocol, for tests: one connection, replies in the order of the requests. */
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';

/** What a command was answered. */
export type Reply = string | number | null | RedisError | Reply[];

/** An error that the server answered. */
export class RedisError extends Error {}

/** The connection has ended: nobody knows what became of requests without a reply. */
export class Disconnected extends Error {}

/** A command in RESP, as text to be sent in `encoding`. */
export function encodeCommand(words: (string | number)[], encoding?: BufferEncoding): string {
  const bulks = words.map((word) => `$${Buffer.byteLength(String(word), encoding)}\r\n${word}\r\n`);
  return `*${words.length}\r\n${bulks.join('')}`;
}

/** Reads the reply that begins at `start`. If it is incomplete, returns the least length that the input needs. */
function parse(input: Buffer, start: number): { reply: Reply; end: number } | number {
  const lineEnd = input.indexOf('\r\n', start);
  if (lineEnd < 0) return input.length + 1;
  const line = input.toString('latin1', start + 1, lineEnd);
  const type = String.fromCharCode(input[start] ?? 0);
  let end = lineEnd + 2;
  if (type === '+') return { reply: line, end };
  if (type === '-') return { reply: new RedisError(line), end };
  if (type === ':') return { reply: Number(line), end };
  if (type !== '$' && type !== '*') throw new Error(`no reply begins with ${JSON.stringify(type)}`);
  const size = Number(line);
  if (size < 0) return { reply: null, end };
  if (type === '$') {
    if (input.length < end + size + 2) return end + size + 2;
    return { reply: input.toString('utf8', end, end + size), end: end + size + 2 };
  }
  const replies: Reply[] = [];
  for (let i = 0; i < size; i++) {
    const element = parse(input, end);
    if (typeof element === 'number') return element;
    replies.push(element.reply);
    end = element.end;
  }
  return { reply: replies, end };
}

/** One connection to a server. */
export class RedisClient {
  readonly #stream: Duplex;
  readonly #waiting: { resolve: (reply: Reply) => void; reject: (error: Error) => void }[] = [];
  #pieces: Buffer[] = [];
  /** Bytes that must come before parsing again. Joining each piece at once would be quadratic. */
  #missing = 0;
  #ended = false;

  /** Speaks over a connection that somebody else has made. */
  constructor(stream: Duplex) {
    this.#stream = stream;
    stream.on('data', (data: Buffer) => this.#receive(data));
    stream.on('error', () => undefined);
    stream.on('close', () => {
      this.#ended = true;
      for (const { reject } of this.#waiting.splice(0)) reject(new Disconnected());
    });
  }

  /** Connects to this machine; fails with {@link Disconnected} if nobody listens on the port. */
  static connect(port: number): Promise<RedisClient> {
    return new Promise((resolve, reject) => {
      const socket = connect({ port, host: '127.0.0.1', noDelay: true });
      socket.once('error', () => reject(new Disconnected()));
      socket.once('connect', () => resolve(new RedisClient(socket)));
    });
  }

  /** Sends a command and resolves to its reply, which may be a {@link RedisError}. */
  ask(...command: (string | number)[]): Promise<Reply> {
    if (this.#ended) return Promise.reject(new Disconnected());
    this.#stream.write(encodeCommand(command));
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  /** Ends the connection without waiting for replies. */
  close(): void {
    this.#stream.destroy();
  }

  #receive(data: Buffer): void {
    this.#pieces.push(data);
    this.#missing -= data.length;
    if (this.#missing > 0) return;
    const input = Buffer.concat(this.#pieces);
    let start = 0;
    let next;
    for (; typeof (next = parse(input, start)) !== 'number'; start = next.end) {
      this.#waiting.shift()?.resolve(next.reply);
    }
    this.#pieces = [input.subarray(start)];
    this.#missing = next - input.length;
  }
}
