/** Reads and writes whole files, on this machine or at a URL. */
import { builtin } from '../common/builtin.ts';
import { fetchFile, remedyFor, successOf } from '../hosting.ts';
import { fetchUrl, nameOfUrl, pageUrl, parseUrl, reasonOf } from '../urls.ts';
import { codeOf } from '../thrown.ts';
import { isHeld, readKeepingLocks } from '../common/held-files.ts';
import { readFileOfAnySize } from '../common/read-file.ts';
import { download } from './downloads.ts';
import { makeDirectory, replaceFile } from './replace-file.ts';

/** Whether a value is a URL, also one of Node.js under jsdom, which has a class of its own. */
export function isUrl(value: unknown): value is URL {
  return Object.prototype.toString.call(value) === '[object URL]';
}

/** A URL as it is. Any other string is a path in Node.js, and relative to the page elsewhere. */
export function locate(location: string | URL): URL {
  // The URL that Turbopack makes for a file of a page's bundle has only a path.
  if (typeof location !== 'string') return parseUrl(location.href, pageUrl());
  if (/^(file|https?|data|blob):/i.test(location)) return parseUrl(location);
  if (typeof process === 'object' && 'getBuiltinModule' in process)
    return builtin('node:url').pathToFileURL(location);
  return parseUrl(location, pageUrl());
}

/** The path or URL for messages, without a password or a query. */
export function nameOf(url: URL): string {
  return url.protocol === 'file:' ? builtin('node:url').fileURLToPath(url.href) : nameOfUrl(url);
}

/**
 * Reads a file of this machine, or downloads one.
 *
 * @param remedy - What the user can do if it fails.
 * @throws Error with the `code` of the system, `ENOENT` for HTTP 404, or `EINVAL` for an HTML page in place of the file.
 */
export async function readWhole(url: URL, remedy: string): Promise<Uint8Array> {
  try {
    if (url.protocol === 'file:') return await readFile(nameOf(url));
    return (await download((signal) => fetchFile(url.href, signal))).bytes;
  } catch (cause) {
    const verb = url.protocol === 'file:' ? 'read' : 'fetched';
    throw failure(`${nameOf(url)} cannot be ${verb}`, cause, remedyFor(url.href, remedy));
  }
}

/** A value that changes with a file of this machine. It is undefined for other URLs and missing files. */
export async function versionOf(url: URL): Promise<string | undefined> {
  if (url.protocol !== 'file:') return undefined;
  const status = await builtin('node:fs/promises')
    .stat(nameOf(url), { bigint: true })
    .catch(() => undefined);
  return status && [url.href, status.ino, status.size, status.ctimeNs].join(' ');
}

/** Replaces a file atomically and creates its directory, or sends the bytes with PUT. */
export async function writeWhole(url: URL, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
  try {
    if (url.protocol === 'file:') {
      await makeDirectory(builtin('node:path').dirname(nameOf(url)));
      await replaceFile(nameOf(url), bytes);
    } else successOf(await fetchUrl(url.href, { method: 'PUT', body: bytes }));
  } catch (cause) {
    const remedy = url.protocol === 'file:' ? 'check the path' : 'the server must accept PUT';
    throw failure(`${nameOf(url)} cannot be written`, cause, remedy);
  }
}

async function readFile(path: string): Promise<Uint8Array> {
  if (isHeld(path)) return readKeepingLocks(path);
  try {
    return await builtin('node:fs/promises').readFile(path);
  } catch (error) {
    if (codeOf(error) !== 'ERR_FS_FILE_TOO_LARGE') throw error;
    return readFileOfAnySize(path);
  }
}

function failure(what: string, cause: unknown, remedy: string): Error {
  const code = codeOf(cause);
  const message = `${what} (${typeof code === 'string' ? code : reasonOf(cause)}); ${remedy}`;
  const isMissing = cause instanceof Error && 'status' in cause && cause.status === 404;
  const isPage = cause instanceof Error && 'isPage' in cause;
  return Object.assign(new Error(message, { cause }), {
    code: isMissing ? 'ENOENT' : (code ?? (isPage ? 'EINVAL' : 'EIO')),
  });
}
