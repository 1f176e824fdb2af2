/** Sends a request by the browser's own `fetch`, which has TLS and needs no gateway. */
import type { Clock } from '../../host/clock.ts';
import { Body } from './body.ts';
import type { SendOptions } from './client.ts';
import { asError, HttpError } from './errors.ts';
import { codingsLeft } from './fetched-codings.ts';
import { isNamed, listOf, type Field, type HttpRequest, type HttpResponse } from './message.ts';
import { afterTimeout } from './wait.ts';
import { bodyFromStream, streamFromBody } from './web-streams.ts';

/** A request whose body is a pipe. */
type PipedRequest = HttpRequest & { readonly body: Body };

/**
 * Sends a request as `HttpClient.send` does, without the browser's cookies and cache. The request's
 * body is sent when it is complete, because browsers stream only over HTTP/2, if at all.
 *
 * @param origin - such as `https://api.example:8443`
 */
export async function sendByFetch(
  clock: Clock,
  origin: string,
  request: PipedRequest,
  { signal, timeouts = {}, onsent }: SendOptions,
): Promise<HttpResponse> {
  const controller = new AbortController();
  const abort = (): void => controller.abort(signal?.reason);
  signal?.addEventListener('abort', abort);
  let stopTimer: (() => void) | undefined;
  try {
    signal?.throwIfAborted();
    const exact = exactRequest(origin, request, await wholeBody(request, controller.signal));
    // `fetch` does not say when it has connected, so there is one deadline for both steps.
    const { connectMs = 0, firstByteMs = Infinity } = timeouts;
    stopTimer = afterTimeout(clock, connectMs + firstByteMs, () => {
      controller.abort(new HttpError('read-timeout', 'its headers did not arrive in time'));
    });
    const fetched = await fetchOnce(origin, exact, controller.signal);
    const response = await responseOf(clock, fetched, timeouts.betweenBytesMs);
    onsent?.();
    return response;
  } catch (error) {
    request.body.cancel();
    onsent?.(asError(error));
    throw error;
  } finally {
    stopTimer?.();
    signal?.removeEventListener('abort', abort);
  }
}

async function wholeBody(
  { method, body }: PipedRequest,
  signal: AbortSignal,
): Promise<Blob | null> {
  if (body.isUnusedBy(method)) {
    body.cancel();
    return null;
  }
  const stream = streamFromBody(body).pipeThrough(new TransformStream(), { signal });
  const blob = await new Response(stream).blob().catch((error: unknown) => {
    // Browsers replace the stream's error by their own.
    signal.throwIfAborted();
    throw body.end?.error ?? error;
  });
  if (body.end?.error === undefined && body.end?.trailers.length !== 0) {
    throw new Error("the browser's fetch cannot send trailers");
  }
  return blob.size === 0 ? null : blob;
}

/** @throws Error if the browser would send another method, path or body, or no request */
function exactRequest(
  origin: string,
  { method, target, headers }: HttpRequest,
  body: Blob | null,
): Request {
  const cannot = (what: string): Error =>
    new Error(
      `the browser's fetch cannot send ${what}; use a gateway, the command-line tool or Node.js`,
    );
  if (/^(CONNECT|TRACE|TRACK)$/i.test(method)) throw cannot(`the method ${method}`);
  if (!target.startsWith('/')) throw cannot('a request without a path');
  if (body !== null && /^(GET|HEAD)$/i.test(method)) throw cannot(`a ${method} with a body`);
  const fields = headers.filter((field) => !isNamed(field, 'host'));
  const request = new Request(origin + target, {
    ...{ method, body, headers: fields.map(([name, value]) => [name, value]) },
    ...{ credentials: 'omit', cache: 'no-store', referrerPolicy: 'no-referrer' },
    // A redirect could lead to a server that the node may not reach.
    redirect: 'manual',
  });
  if (request.method !== method) throw cannot(`the method ${method} in this case`);
  const [path = ''] = target.split('?', 1);
  // Browsers also percent-encode some characters, which does not change their meaning.
  if (/\\|\/(\.|%2e){1,2}(\/|$)/i.test(path)) {
    throw cannot(`the path ${path}, which it changes to ${new URL(request.url).pathname}`);
  }
  return request;
}

async function fetchOnce(origin: string, request: Request, signal: AbortSignal): Promise<Response> {
  let response: Response;
  try {
    // Any options reset the request's referrer policy.
    response = await fetch(request, { signal, referrerPolicy: request.referrerPolicy });
  } catch (cause) {
    signal.throwIfAborted();
    throw new Error(
      `the browser's fetch of ${origin} failed (${asError(cause).message}); the server must be reachable and allow this page by CORS`,
      { cause },
    );
  }
  if (response.type === 'opaqueredirect') {
    throw new Error(
      `${origin} redirects, and the browser's fetch hides where to; use the final URL`,
    );
  }
  return response;
}

async function responseOf(
  clock: Clock,
  response: Response,
  timeoutMs: number | undefined,
): Promise<HttpResponse> {
  const { status, statusText } = response;
  const all = [...response.headers];
  if (response.body === null) return { status, statusText, headers: all, body: Body.of() };
  const { left, stream } = await codingsLeft(listOf(all, 'content-encoding'), response.body);
  const body = bodyFromStream(stream, undefined, { clock, timeoutMs });
  if (left === 'all') return { status, statusText, headers: all, body };
  // The length is that of the encoded body, and CORS may hide that it was encoded.
  const headers: Field[] = all.filter(
    ([name]) => name !== 'content-encoding' && name !== 'content-length',
  );
  if (left.length > 0) headers.push(['content-encoding', left.join(', ')]);
  return { status, statusText, headers, body };
}
