import type { Host } from '../../host/host.ts';
import { canDecompress, decoded } from './codings.ts';
import { isNamed, listOf, type HttpRequest, type HttpResponse } from './message.ts';
import { bodyFromStream, streamFromBody } from './web-streams.ts';

/** The statuses whose body is none, or a range that cannot be decoded. */
const undecodableStatuses = [204, 205, 206, 304];

/**
 * Decodes a response that is compressed although the request did not ask for that, as stored objects and
 * some APIs are. A program that was written for the browser's `fetch` expects a plain body then.
 */
export function withoutUnrequestedCodings(
  host: Host,
  request: HttpRequest,
  response: HttpResponse,
): HttpResponse {
  const codings = listOf(response.headers, 'content-encoding');
  const accepted = listOf(request.headers, 'accept-encoding')
    .filter((element) => !/;\s*q=0(\.0*)?$/.test(element))
    .map((element) => canonical(element.replace(/\s*;.*/, '')));
  const isRequested =
    accepted.includes('*') || codings.every((coding) => accepted.includes(canonical(coding)));
  const isWhole = request.method !== 'HEAD' && !undecodableStatuses.includes(response.status);
  if (isRequested || !isWhole || !codings.every((coding) => canDecompress(host, coding)))
    return response;
  return {
    ...response,
    headers: response.headers.filter(
      (field) => !isNamed(field, 'content-encoding') && !isNamed(field, 'content-length'),
    ),
    body: bodyFromStream(decoded(host, streamFromBody(response.body), codings)),
  };
}

/** `x-gzip` is `gzip` (RFC 9110, section 8.4.1.3). */
function canonical(coding: string): string {
  return coding === 'x-gzip' ? 'gzip' : coding;
}
