/** Sends a request by the browser's own `fetch`, which has TLS and needs no gateway. */
import { Body } from './body.ts';
import type { SendOptions } from './client.ts';
import { asError, HttpError } from './errors.ts';
import { isNamed, type HttpRequest, type HttpResponse } from './message.ts';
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
    const body = await wholeBody(request, controller.signal);
    // `fetch` does not say when it has connected, so there is one deadline for both steps.
    const { connectMs = 0, firstByteMs = Infinity } = timeouts;
    stopTimer = afterTimeout(connectMs + firstByteMs, () => {
      controller.abort(new HttpError('read-timeout', 'its headers did not arrive in time'));
    });
    const response = await fetchOnce(origin, request, body, controller.signal);
    onsent?.();
    return responseOf(response, timeouts.betweenBytesMs);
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

async function fetchOnce(
  origin: string,
  { method, target, headers }: HttpRequest,
  body: Blob | null,
  signal: AbortSignal,
): Promise<Response> {
  if (!target.startsWith('/')) throw new Error("the browser's fetch needs a path");
  let response: Response;
  try {
    response = await fetch(origin + target, {
      ...{ method, body, signal },
      headers: headers.flatMap((field) => (isNamed(field, 'host') ? [] : [[field[0], field[1]]])),
      ...{ credentials: 'omit', cache: 'no-store', referrerPolicy: 'no-referrer' },
      // A redirect could lead to a server that the node may not reach.
      redirect: 'manual',
    });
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

function responseOf(response: Response, timeoutMs: number | undefined): HttpResponse {
  const { status, statusText, body } = response;
  if (body === null) return { status, statusText, headers: [...response.headers], body: Body.of() };
  // The browser has decoded the body, and CORS may hide that it was encoded.
  const headers = [...response.headers].filter(
    ([name]) => name !== 'content-encoding' && name !== 'content-length',
  );
  return { status, statusText, headers, body: bodyFromStream(body, undefined, timeoutMs) };
}
