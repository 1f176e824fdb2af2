/** Finds out which content codings the browser's `fetch` has removed from a body. It does not say. */
import { isDecodable, isNoCoding } from './codings.ts';
import type { ByteStream } from './web-streams.ts';

/**
 * Browsers decode a body if they know all of its codings. If they know only some, Chromium decodes
 * none of them and Firefox those, so the first bytes have to tell.
 *
 * @param codings - the elements of `Content-Encoding`
 * @returns the codings that the body still has, and the body
 * @throws Error if that cannot be told
 */
export async function codingsLeft(
  codings: readonly string[],
  body: ByteStream,
): Promise<{ readonly left: 'all' | readonly string[]; readonly stream: ByteStream }> {
  const unknown = codings.filter((coding) => !isDecodable(coding));
  if (unknown.length === 0) return { left: [], stream: body };
  if (unknown.length === codings.length) return { left: 'all', stream: body };
  const [sample, stream] = body.tee();
  const last = codings.findLastIndex(isDecodable);
  const isGzip = codings[last]?.endsWith('gzip') === true;
  if (await startsAsGzip(sample)) {
    if (isGzip) return { left: 'all', stream };
  } else if (isGzip && codings.slice(last + 1).every(isNoCoding)) {
    return { left: unknown.filter((coding) => !isNoCoding(coding)), stream };
  }
  stream.cancel().catch(() => undefined);
  throw new Error(
    `the browser's fetch does not say whether it has decoded “${codings.join(', ')}”; use a gateway, the command-line tool or Node.js`,
  );
}

/** Cancels the stream. */
async function startsAsGzip(stream: ByteStream): Promise<boolean> {
  const reader = stream.getReader();
  const start: number[] = [];
  while (start.length < 2) {
    const { done, value } = await reader.read();
    if (done) break;
    start.push(...value.subarray(0, 2));
  }
  reader.cancel().catch(() => undefined);
  return start[0] === 0x1f && start[1] === 0x8b;
}
