/** The messages between a test file and the pool, which are always of the same release. */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { Target } from './variables/variables.ts';

/** What a test file knows of one server. */
export interface ServerDescription {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly url: string;
  readonly env: Readonly<Record<string, string>>;
  /** What can be called, such as `psql` and `faults.crash`. */
  readonly methods: readonly string[];
  /** Those of them that are its package's client, and the URL of that package's module. */
  readonly client?: { readonly methods: readonly string[]; readonly beside: string } | undefined;
}

/** The servers of a test file. */
export interface Lease {
  readonly servers: readonly ServerDescription[];
  /** The same servers, as the rules for variables see them. */
  readonly targets: readonly Target[];
  /** The variables to set, or to remove. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Whether the tests so far have used their servers. */
export interface Usage {
  /** Undefined if they have. */
  readonly warning: string | undefined;
  /** How often the pool has been asked, including this time. */
  readonly reports: number;
}

/** A request of a test file. */
export type Request =
  /** The first one. A worker keeps its ports from file to file, since its modules may. */
  | { readonly type: 'join'; readonly configuration: string; readonly worker: string }
  /** The file is about to be imported. The answer is a {@link Lease}. */
  | { readonly type: 'lease' }
  /** A test is about to begin, or a seed of the server `name`. */
  | { readonly type: 'reset'; readonly name?: string; readonly test?: string | undefined }
  /** No test is running any more. */
  | { readonly type: 'end' }
  /** This test has shared the servers with another one since the last reset. */
  | { readonly type: 'overlap'; readonly test: string }
  /** A file of node:test has ended, or a run of another runner. It needs no `join`. The answer is a {@link Usage}. */
  | { readonly type: 'report' }
  /** The file's later resets are to lead to the present data. */
  | { readonly type: 'keep'; readonly name: string }
  | {
      readonly type: 'call';
      readonly name: string;
      readonly method: string;
      readonly args: unknown[];
    };

/** The result of a request. An error has its own members, such as `code`, and its message. */
export type Outcome =
  | { readonly value: unknown }
  | { readonly error: { readonly message: string; readonly name?: string } };

/** An outcome, with the warnings that the file is to print. */
export type Answer = Outcome & { readonly notices: readonly string[] };

/** An answer has the id of its request. */
export type Numbered<Message> = Message & { readonly id: number };

/** What the pool prints when it can be reached. */
export const LISTENING = 'backtab: listening\n';

/** This variable tells `forNodeTest` whose servers a process has inherited. In the pool, it has its own name as the value. */
export const INHERITED = 'BACKTAB_TEST_SERVERS';

/** The longest path of a socket on macOS, in bytes. */
const MAX_SOCKET_PATH = 103;

/** Where the pool of a configuration listens. Only this user can reach it. */
export function addressOf(configuration: string): string {
  const name = createHash('sha256').update(configuration).digest('hex').slice(0, 20);
  if (process.getuid === undefined) return String.raw`\\.\pipe\backtab-tests-${name}`;
  return join(privateDirectory(name.length), name);
}

/** This user's directory among the temporary files. @param socketBytes - The length of a socket's name in it. */
export function privateDirectory(socketBytes = 0): string {
  const user = process.getuid?.();
  // On Windows, each user has their own.
  if (user === undefined) return join(tmpdir(), 'backtab-tests');
  const below = `backtab-tests-${user}`;
  const fits = Buffer.byteLength(join(tmpdir(), below)) + 1 + socketBytes <= MAX_SOCKET_PATH;
  const directory = join(fits ? tmpdir() : '/tmp', below);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const { uid, mode } = lstatSync(directory);
  if (uid !== user || (mode & 0o077) !== 0)
    throw new Error(`${directory} is open to other users; remove it, or set TMPDIR`);
  return directory;
}

const HEADER_BYTES = 4;

/** Writes a message. */
export function send(socket: Socket, message: Numbered<Request | Answer>): void {
  const body = serialize(message);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(body.length);
  socket.write(Buffer.concat([header, body]));
}

/** Calls `receive` with each message. */
export function onMessage(socket: Socket, receive: (message: never) => void): void {
  let chunks: Buffer[] = [];
  let [buffered, wanted] = [0, HEADER_BYTES];
  let isHeader = true;
  socket.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    buffered += chunk.length;
    while (buffered >= wanted) {
      const all = Buffer.concat(chunks);
      const part = all.subarray(0, wanted);
      chunks = [all.subarray(wanted)];
      buffered -= wanted;
      wanted = isHeader ? part.readUInt32LE() : HEADER_BYTES;
      isHeader = !isHeader;
      // cast: the other end has called `send`.
      if (isHeader) receive(deserialize(part) as never);
    }
  });
}
