import { codeOf } from '../thrown.ts';

/**
 * Why a call of a server package has failed. Codes stay the same from release to release, and messages do not.
 *
 * | Code | Cause |
 * |---|---|
 * | `ERR_INVALID_OPTION` | An option is invalid or unknown, or conflicts with another. It is a `TypeError`. |
 * | `ERR_NEEDS_RUNNING_SERVER` | `simNode` got an option that only a running server can apply. It is a `TypeError`. |
 * | `ERR_SERVER_START` | The program could not run, or ended before it was ready. |
 * | `ERR_SERVER_SHUTDOWN` | The program failed during its shutdown, or did not save its data. |
 * | `ERR_SERVER_ENDED` | The server had ended before the call. |
 * | `ERR_OUTCOME_UNKNOWN` | The server ended or moved to another tab during the call, which may or may not have had its effect. |
 * | `ETIMEDOUT` | The call took longer than `timeoutMs`. |
 * | `EADDRNOTAVAIL` | The program listens only on loopback. |
 * | `EINVAL` | A snapshot or a data directory is corrupt, or is of another server or version. |
 * | `ENOTSUP` | The server has no port, or its storage does not allow the snapshot or fault. |
 */
export type ServerErrorCode =
  | 'ERR_INVALID_OPTION'
  | 'ERR_NEEDS_RUNNING_SERVER'
  | 'ERR_SERVER_START'
  | 'ERR_SERVER_SHUTDOWN'
  | 'ERR_SERVER_ENDED'
  | 'ERR_OUTCOME_UNKNOWN'
  | 'ETIMEDOUT'
  | 'EADDRNOTAVAIL'
  | 'EINVAL'
  | 'ENOTSUP';

/** The members of the errors that a server's functions throw. A recipe's own errors pass through, and its `TypeError` counts as an invalid option. */
export interface ServerError extends Error {
  /** The cause. If a disk, file or socket has failed, it is that errno name, such as `EBUSY`. */
  readonly code: ServerErrorCode | `E${string}`;
  /** The place of an invalid option, such as `['options', 'port']`. */
  readonly path?: readonly (string | number)[];
  /** The message without the program's last output, for errors that quote it. */
  readonly summary?: string;
}

/** Gives an error its code. */
export function withCode(code: ServerErrorCode, error: Error): ServerError {
  return Object.assign(error, { code });
}

/** Throws an error again. Readers, recipes and `spawn` all refuse an option with a plain `TypeError`. */
export function rethrowWithCode(error: unknown): never {
  const isAboutOption = error instanceof TypeError && codeOf(error) === undefined;
  throw isAboutOption ? withCode('ERR_INVALID_OPTION', error) : error;
}
