import type { Host } from '../host/host.ts';
import { fetchUrl, nameOfUrl, reasonOf } from '../urls.ts';

/**
 * Resolves to the program, which may be served as a gzip file.
 *
 * @throws Error that names the URL without its password and query
 */
export async function downloadProgram(
  host: Host,
  url: string,
  signal: AbortSignal,
): Promise<Uint8Array<ArrayBuffer>> {
  let problem;
  try {
    const response = await fetchUrl(url, { signal });
    if (response.ok) return await contentsOf(host, response);
    problem = `HTTP ${response.status}`;
  } catch (error) {
    problem = reasonOf(error);
  }
  throw new Error(`the program ${nameOfUrl(url)} cannot be fetched: ${problem}; check its URL`);
}

async function contentsOf(host: Host, response: Response): Promise<Uint8Array<ArrayBuffer>> {
  const bytes = new Uint8Array(await response.arrayBuffer());
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const plain = new Blob([bytes]).stream().pipeThrough(host.decompressor('gzip'));
  return new Uint8Array(await new Response(plain).arrayBuffer());
}
