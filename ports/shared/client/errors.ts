/** The errors that a client raises itself. */
import { checks } from 'backtab/server';

export function coded(code: string, message: string, cause?: unknown): Error {
  return Object.assign(new Error(message, cause === undefined ? {} : { cause }), { code });
}

/** The `code` of an error, or an empty string. */
export function codeOf(error: unknown): string {
  const code: unknown = typeof error === 'object' && error && Reflect.get(error, 'code');
  return typeof code === 'string' ? code : '';
}

export function outcomeUnknown(cause: unknown): Error {
  return coded(
    'ERR_OUTCOME_UNKNOWN',
    'the connection was lost before the server answered, so the outcome is unknown; check whether the request took effect before you repeat it',
    cause,
  );
}

export function rolledBack(why: string): Error {
  return coded('ERR_ROLLED_BACK', `the transaction was rolled back, because ${why}`);
}

export function checkFunction(name: string, value: unknown): void {
  if (typeof value !== 'function') throw new TypeError(`${name} must be a function`);
}

/** A role decides what a statement may see, so that its absence changes results without an error. */
export function warnOfRole(): void {
  checks.warnOnce(
    'transaction() runs on a connection of its own, without the role that query() has set; run SET ROLE in the transaction too',
  );
}
