/** The error numbers of preview 1, from the error codes of the shared implementation. */
import { WitError } from '../../abi/errors.ts';
import type { ErrorCode } from '../../generated/filesystem.ts';
import type { StreamError } from '../../generated/io.ts';
import { FilesystemError } from '../filesystem/error.ts';

/** The codes of wasi:filesystem, and those that only preview 1 has. */
type Code = ErrorCode | 'not-implemented' | 'not-socket' | 'too-many-files';

const numbers: Readonly<Record<Code, number>> = {
  access: 2,
  'would-block': 6,
  already: 7,
  'bad-descriptor': 8,
  busy: 10,
  deadlock: 16,
  quota: 19,
  exist: 20,
  'file-too-large': 22,
  'illegal-byte-sequence': 25,
  'in-progress': 26,
  interrupted: 27,
  invalid: 28,
  io: 29,
  'is-directory': 31,
  loop: 32,
  'too-many-files': 33,
  'too-many-links': 34,
  'message-size': 35,
  'name-too-long': 37,
  'no-device': 43,
  'no-entry': 44,
  'no-lock': 46,
  'insufficient-memory': 48,
  'insufficient-space': 51,
  'not-implemented': 52,
  'not-directory': 54,
  'not-empty': 55,
  'not-recoverable': 56,
  'not-socket': 57,
  unsupported: 58,
  'no-tty': 59,
  'no-such-device': 60,
  overflow: 61,
  'not-permitted': 63,
  pipe: 64,
  'read-only': 69,
  'invalid-seek': 70,
  'text-file-busy': 74,
  'cross-device': 75,
};

/** What a function throws to return an error number. */
export function failure(code: Code): WitError<Code> {
  return new WitError(code);
}

/** The code of what a function threw. Anything that is no error of WASI is thrown on, and traps. */
export function codeOf(error: unknown): Code {
  if (!(error instanceof WitError)) throw error;
  // cast: preview 1 calls only functions of files and of streams.
  const payload = error.payload as Code | StreamError;
  if (typeof payload === 'string') return payload;
  if (payload.tag === 'closed') return 'pipe';
  return payload.val instanceof FilesystemError ? payload.val.code : 'io';
}

/** How many bytes a stream's write has stored before it threw. If none, the error is thrown on. */
export function writtenBefore(error: unknown): number {
  // cast: it comes from a function of a stream.
  const payload = error instanceof WitError ? (error.payload as StreamError) : undefined;
  const cause = payload?.tag === 'last-operation-failed' ? payload.val : undefined;
  if (cause instanceof FilesystemError && cause.written > 0) return cause.written;
  throw error;
}

/** The error number of what a function threw; see {@link codeOf}. */
export function errnoOf(error: unknown): number {
  return numbers[codeOf(error)];
}
