/** Translates between the errors of the network layer and `error-code`, which 0.2 and 0.3 share. */
import type { ErrorCode } from '../../generated/http.ts';
import { NetError, type NetErrno } from '../../net/errors.ts';
import { asError, HttpError } from '../../net/http/errors.ts';

/** The kind of message that an error is about. */
export type MessageKind = 'request' | 'response';

/** An error that already has its code, such as one from a program. */
export class CodedError extends Error {
  override readonly name = 'CodedError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    super(
      code.tag === 'internal-error' && code.val !== undefined
        ? `${code.tag}: ${code.val}`
        : code.tag,
    );
    this.code = code;
  }
}

const netCodes: Partial<Record<NetErrno, ErrorCode>> = {
  EACCES: { tag: 'HTTP-request-denied' },
  // An address outside of the network, which `connect` does not list.
  ENETUNREACH: { tag: 'HTTP-request-denied' },
  EADDRINUSE: { tag: 'connection-limit-reached' },
  EADDRNOTAVAIL: { tag: 'connection-limit-reached' },
  ECONNREFUSED: { tag: 'connection-refused' },
  EHOSTUNREACH: { tag: 'destination-unavailable' },
  EINVAL: { tag: 'HTTP-request-URI-invalid' },
  ENOTFOUND: { tag: 'DNS-error', val: { rcode: 'NXDOMAIN', infoCode: undefined } },
  ETIMEDOUT: { tag: 'connection-timeout' },
};

/** The code of an error that occurred while a message of this kind was sent or received. */
export function errorCodeOf(error: unknown, kind: MessageKind): ErrorCode {
  if (error instanceof CodedError) return error.code;
  if (error instanceof NetError) return netCodes[error.code] ?? { tag: 'connection-terminated' };
  if (!(error instanceof HttpError)) return { tag: 'internal-error', val: asError(error).message };
  switch (error.failure) {
    case 'protocol':
    case 'aborted':
      return { tag: 'HTTP-protocol-error' };
    case 'incomplete':
      return { tag: kind === 'response' ? 'HTTP-response-incomplete' : 'connection-terminated' };
    case 'target-too-long':
      return { tag: 'HTTP-request-URI-too-long' };
    case 'head-too-large':
      return { tag: `HTTP-${kind}-header-section-size`, val: undefined };
    case 'trailers-too-large':
      return { tag: `HTTP-${kind}-trailer-section-size`, val: undefined };
    case 'body-size':
      return { tag: `HTTP-${kind}-body-size`, val: BigInt(error.size ?? 0) };
    case 'connect-timeout':
      return { tag: 'connection-timeout' };
    case 'read-timeout':
      return { tag: 'connection-read-timeout' };
  }
}

/** The code of an error that kept a request from getting a response. */
export function sendErrorCodeOf(error: unknown): ErrorCode {
  const isOfRequest = error instanceof HttpError && error.failure === 'body-size';
  return errorCodeOf(error, isOfRequest ? 'request' : 'response');
}
