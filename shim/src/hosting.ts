/** Downloads files, and explains what a web server or a page's policy has done wrong. Browsers tell only the console. */
import { fetchUrl, nameOfUrl, reasonOf } from './urls.ts';

/** The reason for a file in whose place a host has sent a page, as hosts of single-page apps do. */
export const HTML_INSTEAD =
  'the server answered with an HTML page, so the file is probably missing';

/** How many bytes {@link isHtml} looks at. */
export const SNIFFED_SIZE = 4096;

/** How long the search for the cause of a failure may delay its report, in ms. */
const DIAGNOSIS_MS = 5000;

const HTML =
  /^\s*(<\?xml[^>]*>\s*)?<(!--|(!doctype\s+html|html|head|body|base|meta|link|title|script|style|main|div|h\d|p|pre|a)[\s>])[^\0]*$/i;
const NAME_OF_PAGE = /(\/|\.[sx]?html?)$/i;
const NAME_OF_NO_PAGE = /\.(wasm|bin|snapshot|img|tar|t?gz|zst|whl|sql|json|m?js)$/i;

/** Whether bytes begin as a page does. */
export function isHtml(start: Uint8Array): boolean {
  return HTML.test(new TextDecoder().decode(start.slice(0, SNIFFED_SIZE)));
}

/** Whether a response is a page. Its type alone does not prove that, since some hosts call every file HTML. */
export function isPage({ headers }: Response, start: Uint8Array): boolean {
  return /html/i.test(headers.get('content-type') ?? '') && isHtml(start);
}

/**
 * Whether a page has come in place of the file at a URL. A template or a PHP script may really be one, so then the
 * host must answer likewise for a file that it cannot have. Only the sizes are compared, because of nonces.
 */
async function isSubstitute(
  url: string,
  size: number,
  signal: AbortSignal | null,
): Promise<boolean> {
  const other = new URL(url);
  if (!other.protocol.startsWith('http') || NAME_OF_PAGE.test(other.pathname)) return false;
  if (NAME_OF_NO_PAGE.test(other.pathname)) return true;
  other.pathname = other.pathname.replace(/[^/]*$/, 'backtab-missing-$&');
  try {
    return (await successOf(await fetchUrl(other, { signal })).arrayBuffer()).byteLength === size;
  } catch {
    return false;
  }
}

/** The origin of this page or worker. A page's own variable may replace `origin`. */
function ownOrigin(): string {
  // A frame with srcdoc has an origin that its location lacks.
  return location.origin === 'null' && typeof origin === 'string' ? origin : location.origin;
}

/** The origin of an absolute web URL, if this is a browser and the page has another. */
export function foreignOriginOf(url: string): string | undefined {
  if (typeof location !== 'object' || !/^https?:/.test(url)) return undefined;
  const other = URL.parse(url)?.origin;
  return other === ownOrigin() ? undefined : other;
}

/** What to do about a missing file. Before version 8, Vite moves a dependency's code without its files. */
export function remedyFor(url: string, usual: string): string {
  return /^https?:\/\/[^/]+\/[^?]*\bvite\b[^?]*\/deps\//.test(url)
    ? "Vite has pre-bundled a dependency without its files, so add each dependency that uses backtab to optimizeDeps.exclude in Vite's configuration"
    : usual;
}

/** Why a request has had no response. A browser gives the same error for all causes. */
export function refusalOf(url: string, error: unknown): string {
  const other = foreignOriginOf(url);
  if (other === undefined) return reasonOf(error);
  return `${other} is unreachable, sends no Access-Control-Allow-Origin header for this file (CORS), or is not in the connect-src of the page's Content-Security-Policy`;
}

/**
 * Downloads the file at an absolute URL.
 *
 * @throws Error whose message is only the reason. It has the `status` of a failed request, or `isPage`.
 */
export async function fetchFile(
  url: string,
  signal: AbortSignal | null = null,
): Promise<{ response: Response; bytes: Uint8Array<ArrayBuffer> }> {
  const response = await fetchUrl(url, { signal }).catch((error: unknown) => {
    throw new Error(refusalOf(url, error));
  });
  const body = await successOf(response)
    .arrayBuffer()
    .catch((error: unknown) => {
      throw new Error(reasonOf(error));
    });
  const bytes = new Uint8Array(body);
  if (isPage(response, bytes) && (await isSubstitute(url, bytes.length, signal)))
    throw Object.assign(new Error(HTML_INSTEAD), { isPage: true });
  return { response, bytes };
}

/** @throws Error as {@link fetchFile} does, for a status that is no success. */
export function successOf(response: Response): Response {
  if (response.ok) return response;
  void response.body?.cancel();
  const { status } = response;
  throw Object.assign(new Error(`HTTP ${status}`), { status });
}

/** Downloads a script that the browser has refused. Resolves to what is wrong with the response, if anything. */
export async function scriptProblem(url: string): Promise<string | undefined> {
  if (!/^https?:/.test(url)) return undefined;
  try {
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- only real downloads get here
    const { response } = await fetchFile(url, AbortSignal.timeout(DIAGNOSIS_MS));
    const type = response.headers.get('content-type') ?? '';
    if (!/(java|ecma)script/i.test(type))
      return `the server sends it with the Content-Type "${type}" instead of text/javascript`;
    const moved = foreignOriginOf(url) === undefined && foreignOriginOf(response.url) !== undefined;
    return moved ? `it redirects to another origin, ${nameOfUrl(response.url)}` : undefined;
  } catch (error) {
    return reasonOf(error);
  }
}

/** The URL in the error of an `import()`, or an empty string. Only a bundler knows the names of its chunks. */
export function urlInError(error: unknown): string {
  return /https?:\/\/[^\s"'”)]+/.exec(String(error))?.[0] ?? '';
}

/**
 * Makes the error for an `import()` that has failed. In a page, it downloads the module again to find the cause.
 *
 * @param what - The module's name in the message.
 * @param remedy - What the user can do.
 * @param cause - The error of the import.
 * @param url - The module's. By default it is the one in that error.
 */
export async function importFailure(
  what: string,
  remedy: string,
  cause: unknown,
  url = urlInError(cause),
): Promise<Error> {
  const problem = await scriptProblem(url);
  const reason = problem === undefined ? '' : ` (${problem})`;
  return new Error(`cannot load ${what}${reason}: ${remedyFor(url, remedy)}`, { cause });
}
