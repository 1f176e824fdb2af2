import type { Host } from '../host/host.ts';
import { fetchFile, remedyFor } from '../hosting.ts';
import { nameOfUrl, reasonOf } from '../urls.ts';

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
    return await contentsOf(host, (await fetchFile(url, signal)).bytes);
  } catch (error) {
    problem = reasonOf(error);
  }
  const remedy = remedyFor(url, 'check its URL');
  throw new Error(`the program ${nameOfUrl(url)} cannot be fetched: ${problem}; ${remedy}`);
}

async function contentsOf(
  host: Host,
  bytes: Uint8Array<ArrayBuffer>,
): Promise<Uint8Array<ArrayBuffer>> {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const plain = new Blob([bytes]).stream().pipeThrough(host.decompressor('gzip'));
  return new Uint8Array(await new Response(plain).arrayBuffer());
}
