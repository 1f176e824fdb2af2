/** What the simulator needs of the real world: tasks, compilation, downloads and digests. */
import { readKeepingLocks } from '../common/held-files.ts';
import { hex } from '../hex.ts';
import { RealHost } from '../host/real-host.ts';
import { fetchFile } from '../hosting.ts';
import { nameOfUrl, reasonOf } from '../urls.ts';
import { SimulationError } from './error.ts';

/** Creates a host in real time. The caller closes it. */
export function realHost(): RealHost {
  return new RealHost();
}

/** The SHA-256 digest in hexadecimal. */
export async function sha256(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  return hex(new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)));
}

/** Reads a URL. In Node.js, a string that is no URL is a path. */
export async function download(location: string | URL): Promise<Uint8Array<ArrayBuffer>> {
  const url = String(location);
  try {
    if (typeof process === 'object' && !/^(https?|data|blob):/i.test(url)) {
      return new Uint8Array(readKeepingLocks(url.startsWith('file:') ? new URL(url) : url));
    }
    const base = typeof document === 'object' ? document.baseURI : undefined;
    return (await fetchFile(URL.parse(url, base)?.href ?? url)).bytes;
  } catch (cause) {
    const name = URL.canParse(url) ? nameOfUrl(url) : url;
    const isMissing = cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
    const reason = isMissing ? 'there is no such file' : reasonOf(cause);
    throw new SimulationError(`cannot read ${name}: ${reason}`, { cause });
  }
}
