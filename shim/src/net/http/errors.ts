/** The ways in which an HTTP exchange fails although the network works. */
export type HttpFailure =
  /** The message is not valid HTTP. */
  | 'protocol'
  /** The connection ended in the middle of the message. */
  | 'incomplete'
  | 'target-too-long'
  | 'head-too-large'
  | 'trailers-too-large'
  /** The body is shorter or longer than its `Content-Length`. */
  | 'body-size'
  /** The sender or the receiver gave the message up. */
  | 'aborted'
  | 'connect-timeout'
  | 'read-timeout';

/** A failed HTTP exchange. The message is a clause about the request or response at fault. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly failure: HttpFailure;
  /** For `body-size`, the number of bytes that were written. */
  readonly size: number | undefined;

  constructor(failure: HttpFailure, message: string, size?: number) {
    super(message);
    this.failure = failure;
    this.size = size;
  }
}

/** What was thrown, as an `Error`. */
export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** The error of a message that the end of its connection has cut off. */
export function incomplete(kind: 'request' | 'response'): HttpError {
  const sender = kind === 'request' ? 'client' : 'server';
  const message = `the ${sender} closed the connection before the ${kind} was complete`;
  return new HttpError('incomplete', message);
}

/** The error of a body whose sender has paused for longer than the timeout. */
export function stalled(): HttpError {
  return new HttpError('read-timeout', 'its body did not continue in time');
}

/** Whether an error says that the connection has ended. */
export function isLoss(error: unknown): boolean {
  // Not instanceof NetError: fetch.js would have its own copy of that class.
  return (
    asError(error).name === 'NetworkError' ||
    (error instanceof HttpError && error.failure === 'incomplete')
  );
}
