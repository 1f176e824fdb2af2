import { fetchUrl, nameOfUrl, reasonOf } from '../urls.ts';

/** @throws Error that names the URL without its password and query */
export async function downloadProgram(
  url: string,
  signal: AbortSignal,
): Promise<Uint8Array<ArrayBuffer>> {
  let problem;
  try {
    const response = await fetchUrl(url, { signal });
    if (response.ok) return new Uint8Array(await response.arrayBuffer());
    problem = `HTTP ${response.status}`;
  } catch (error) {
    problem = reasonOf(error);
  }
  throw new Error(`the program ${nameOfUrl(url)} cannot be fetched: ${problem}; check its URL`);
}
