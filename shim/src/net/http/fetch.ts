/** The Fetch API over the HTTP client, for the servers of a network. */
import type { Host } from '../../host/host.ts';
import { HttpClient, type Connect } from './client.ts';
import { codingsOf, decoded } from './codings.ts';
import { asError, HttpError, isLoss } from './errors.ts';
import { contentLengthOf, valuesOf, type HttpRequest, type HttpResponse } from './message.ts';
import { encodeBody, ownBlob, type EncodedBody } from './request-body.ts';
import { bodyFromStream, streamFromBody } from './web-streams.ts';

/** The signature of `fetch`. */
export type Fetch = (input: string | URL | Request, init?: RequestInit) => Promise<Response>;

/** How many redirects are followed, as in the Fetch standard. */
const MAX_REDIRECTS = 20;

const redirectStatuses = [301, 302, 303, 307, 308];

/** The statuses for which `Response` takes no body. */
const nullBodyStatuses = [204, 205, 304];

/** The headers that describe a body, and go when a redirect drops it. */
const bodyHeaders = ['encoding', 'language', 'length', 'location', 'type'].map(
  (name) => `content-${name}`,
);

/** One request in a chain of redirects. */
interface Hop {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Blob | ReadableStream | undefined;
}

/** Makes a `fetch` that keeps its connections for later requests. */
export function createFetch(host: Host, connect: Connect): Fetch {
  const client = new HttpClient(host, connect);
  return async (input, init = {}) => {
    const url = URL.parse(input instanceof Request ? input.url : input);
    if (url === null) throw new TypeError('fetch needs a whole URL, such as http://web:8080/path');
    const encoded = await encodeBody(host, init.body);
    // `Request` refuses the signal of jsdom or happy-dom.
    const givenSignal = 'throwIfAborted' in Object(init.signal) ? init.signal : undefined;
    const request = new Request(input, {
      ...init,
      // Spreading omits getters, as a `Request` has them.
      ...(init.method !== undefined && { method: init.method }),
      ...(init.redirect !== undefined && { redirect: init.redirect }),
      ...(init.headers !== undefined && { headers: init.headers }),
      ...(givenSignal && { signal: null }),
      // An empty body replaces that of `input`, and is refused for GET and HEAD.
      body: encoded === undefined ? (init.body ?? null) : new Uint8Array(),
    });
    const { redirect } = request;
    const signal = givenSignal ?? request.signal;
    let hop = await firstHop(request, init.headers, encoded);
    let sent = 0;
    const options = { signal, onsending: () => sent++ };
    try {
      for (let redirects = 0; ; redirects++) {
        const response = await client.send(originOf(hop.url), requestOf(hop), options);
        const [location] = valuesOf(response.headers, 'location');
        const isRedirect = redirectStatuses.includes(response.status) && location !== undefined;
        if (!isRedirect || redirect === 'manual') {
          return responseOf(host, response, hop, redirects > 0, signal);
        }
        response.body.cancel();
        if (redirect === 'error') throw new Error(`the server redirects to ${location}`);
        if (redirects === MAX_REDIRECTS) throw new Error('there are too many redirects');
        hop = redirected(hop, response.status, location);
      }
    } catch (cause) {
      signal.throwIfAborted();
      const message = `cannot fetch ${hop.url.href}: ${asError(cause).message}`;
      if (sent === 0 || !isLoss(cause)) throw new TypeError(message, { cause });
      const error = new TypeError(`${message}; the request's outcome is unknown`, { cause });
      throw Object.assign(error, { code: 'ERR_OUTCOME_UNKNOWN' });
    }
  };
}

async function firstHop(
  request: Request,
  given: HeadersInit | undefined,
  encoded: EncodedBody | undefined,
): Promise<Hop> {
  const { method } = request;
  const headers = new Headers(request.headers);
  // A browser's `Request` drops headers such as `Cookie` and `Host`.
  for (const [name, value] of new Headers(given)) headers.set(name, value);
  if (!headers.has('accept')) headers.set('accept', '*/*');
  headers.delete('transfer-encoding');
  if (encoded?.type && !headers.has('content-type')) headers.set('content-type', encoded.type);
  const content = encoded?.content ?? (await ownBlob(await request.blob()));
  const body = content instanceof Blob && content.size === 0 ? undefined : content;
  return { url: new URL(request.url), method, headers, body };
}

function originOf({ protocol, hostname, port }: URL): { host: string; port: number } {
  if (protocol !== 'http:') throw new Error('the servers of a network are reached by http: only');
  return { host: hostname, port: port === '' ? 80 : Number(port) };
}

function requestOf({ url, method, headers, body }: Hop): HttpRequest {
  const fields = [...headers].filter(([name]) => name !== 'host');
  return {
    method,
    target: url.pathname + url.search,
    headers: [['Host', headers.get('host') ?? url.host], ...fields],
    body: body instanceof ReadableStream ? bodyFromStream(body, contentLengthOf(fields)) : body,
  };
}

/** The request that follows a redirect, by the rules of the Fetch standard. */
function redirected(hop: Hop, status: number, location: string): Hop {
  const url = new URL(location, hop.url);
  const headers = new Headers(hop.headers);
  if (url.origin !== hop.url.origin) {
    for (const name of ['authorization', 'cookie', 'host']) headers.delete(name);
  }
  if (status === 303 ? hop.method !== 'HEAD' : status < 303 && hop.method === 'POST') {
    for (const name of bodyHeaders) headers.delete(name);
    return { url, method: 'GET', headers, body: undefined };
  }
  if (hop.body instanceof ReadableStream) {
    throw new Error(`the server redirects to ${location}, but a stream cannot be sent twice`);
  }
  return { ...hop, url, headers };
}

function responseOf(
  host: Host,
  response: HttpResponse,
  { url, method }: Hop,
  isRedirected: boolean,
  signal: AbortSignal,
): Response {
  const { status, body } = response;
  const abort = (): void => body.cancel(asError(signal.reason));
  signal.addEventListener('abort', abort);
  const stream = streamFromBody(body, () => signal.removeEventListener('abort', abort));
  try {
    signal.throwIfAborted();
    checkStatus(response);
    const headers = new Headers(response.headers.map(([name, value]) => [name, value]));
    const hasBody = method !== 'HEAD' && !nullBodyStatuses.includes(status);
    if (!hasBody) void stream.cancel();
    const init = { status, statusText: statusTextOf(response), headers };
    const made = new Response(
      hasBody ? decoded(host, stream, codingsOf(response.headers)) : null,
      init,
    );
    return withProperties(made, {
      url: url.href.replace(/#.*/, ''),
      redirected: isRedirected,
      headers,
    });
  } catch (error) {
    void stream.cancel();
    throw error;
  }
}

/** Sets what the constructor cannot. A browser's would also drop `Set-Cookie`. */
function withProperties(
  response: Response,
  properties: Pick<Response, 'url' | 'redirected' | 'headers'>,
): Response {
  const clone = (): Response => withProperties(Response.prototype.clone.call(response), properties);
  for (const [name, value] of Object.entries({ ...properties, clone })) {
    Object.defineProperty(response, name, { value });
  }
  return response;
}

/** @throws HttpError for a status that `Response` rejects */
export function checkStatus({ status }: Pick<HttpResponse, 'status'>): void {
  if (status > 599) throw new HttpError('protocol', `${status} is not an HTTP status code`);
}

/** The status text without control characters, which `Response` rejects. */
export function statusTextOf({ statusText }: Pick<HttpResponse, 'statusText'>): string {
  return statusText.replace(/[^\t -~\x80-\xff]/g, '');
}
