/** The host's errno values as error codes of wasi:filesystem. */
import { constants } from 'node:os';
import { WitError } from '../../abi/errors.ts';
import type { ErrorCode } from '../../generated/filesystem.ts';
import { FilesystemError, failWith } from '../../wasi/filesystem/error.ts';
import { lastOperationFailed } from '../../wasi/io.ts';

const codes: Readonly<Partial<Record<string, ErrorCode>>> = {
  EACCES: 'access',
  EAGAIN: 'would-block',
  EBADF: 'bad-descriptor',
  EBUSY: 'busy',
  EEXIST: 'exist',
  EFBIG: 'file-too-large',
  EILSEQ: 'illegal-byte-sequence',
  EINVAL: 'invalid',
  EISDIR: 'is-directory',
  ELOOP: 'loop',
  EMLINK: 'too-many-links',
  ENAMETOOLONG: 'name-too-long',
  ENODEV: 'no-device',
  ENOENT: 'no-entry',
  ENOMEM: 'insufficient-memory',
  ENOSPC: 'insufficient-space',
  ENOTDIR: 'not-directory',
  ENOTEMPTY: 'not-empty',
  ENOTSUP: 'unsupported',
  ENXIO: 'no-such-device',
  EOVERFLOW: 'overflow',
  EPERM: 'not-permitted',
  EROFS: 'read-only',
  ESPIPE: 'invalid-seek',
  ETXTBSY: 'text-file-busy',
  EXDEV: 'cross-device',
  // WASI has no codes for these.
  EMFILE: 'insufficient-memory',
  ENFILE: 'insufficient-memory',
  ENOSYS: 'unsupported',
};

/** The error code of a failed system call or function of WASI. Undefined for any other error. */
export function codeOf(error: unknown): ErrorCode | undefined {
  // cast: only the functions of wasi:filesystem run here.
  if (error instanceof WitError) return error.payload as ErrorCode;
  if (!(error instanceof Error) || !('syscall' in error)) return undefined;
  const { code = '', errno }: NodeJS.ErrnoException = error as Error;
  // libuv has no name for it.
  if (errno === -constants.errno.EDQUOT) return 'quota';
  return codes[code] ?? 'io';
}

/** What a function of wasi:filesystem/types throws for an error. */
export function translate(error: unknown): unknown {
  const code = codeOf(error);
  return code === undefined ? error : failWith(code);
}

/** Runs the operation of a function of wasi:filesystem/types. */
export function attempt<T>(operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw translate(error);
  }
}

/** Runs the operation of a function of a stream. @param written - the bytes that it has stored before */
export function attemptInStream<T>(operation: () => T, written = 0): T {
  try {
    return operation();
  } catch (error) {
    const code = codeOf(error);
    if (code === undefined) throw error;
    throw lastOperationFailed(
      new FilesystemError(code, `the host's file failed with ${code}`, written),
    );
  }
}
