/** Answers a request on behalf of a handler. */
import type { ErrorCode } from '../../generated/http.ts';
import { HttpError } from '../../net/http/errors.ts';
import { textResponse, type Exchange, type ServerResponse } from '../../net/http/exchange.ts';
import { refusalOf } from '../../net/http/server.ts';
import { CodedError } from './error-codes.ts';

/**
 * Sends a handler's response.
 *
 * @returns resolves when it has been sent, or to the reason why it has not
 */
export async function respond(
  exchange: Exchange,
  response: ServerResponse,
): Promise<Error | undefined> {
  if (response.status >= 200 && !exchange.isAnswered) return await exchange.respond(response);
  response.body.cancel();
  respondWithError(exchange, `gave ${response.status} as its final status`);
  return new HttpError('protocol', 'it cannot be sent');
}

/** Answers for a handler that has given an error instead of a response. */
export function respondWithCode(exchange: Exchange, code: ErrorCode): void {
  respondWithError(exchange, `failed with ${new CodedError(code).message}`);
}

/**
 * Answers with status 500, unless the request has been answered. A request whose body is not valid
 * gets a 4xx instead, because the client is at fault.
 *
 * @param what - what the handler did, as the predicate of a sentence
 */
export function respondWithError(exchange: Exchange, what: string): void {
  if (exchange.isAnswered) return;
  const error = exchange.request.body.end?.error;
  void exchange.respond(
    error instanceof HttpError ? refusalOf(error) : textResponse(500, `The handler ${what}.`),
  );
}
