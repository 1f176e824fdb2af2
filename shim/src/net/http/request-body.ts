/**
 * Encodes the bodies of `fetch`. `Request` knows only the classes of its own implementation, and would send an
 * instance of jsdom's or happy-dom's as a text such as `[object FormData]`.
 */
import { classOf, viewOf } from '../../bytes.ts';
import type { Host } from '../../host/host.ts';
import { randomId } from '../../host/random.ts';

/** A body, and the `Content-Type` that it has by default, or ''. */
export interface EncodedBody {
  readonly content: Blob | ReadableStream;
  readonly type: string;
}

/** Not all classes of happy-dom have a tag. A subclass counts too. */
function isA(value: unknown, name: string): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const isNamed = Object.hasOwn(value, 'constructor') && value.constructor.name === name;
  return isNamed || classOf(value) === name || isA(Object.getPrototypeOf(value), name);
}

const isBlobLike = (value: unknown): value is Blob => isA(value, 'Blob');
const isForm = (value: unknown): value is FormData => isA(value, 'FormData');
const isQuery = (value: unknown): value is URLSearchParams => isA(value, 'URLSearchParams');

/** Resolves to undefined for a value that `Request` can take, such as a string. */
export async function encodeBody(host: Host, body: unknown): Promise<EncodedBody | undefined> {
  // Firefox would turn a stream into text.
  if (body instanceof ReadableStream) return { content: body, type: '' };
  if (isBlobLike(body)) return { content: await ownBlob(body), type: body.type };
  if (isForm(body)) return await encodeForm(host, body);
  if (isQuery(body)) {
    const type = 'application/x-www-form-urlencoded;charset=UTF-8';
    return { content: new Blob([body.toString()]), type };
  }
  const bytes = viewOf(body);
  return bytes && { content: new Blob([new Uint8Array(bytes)]), type: '' };
}

/** The same bytes in this platform's class. @throws TypeError for an imitation that cannot be read */
export async function ownBlob(blob: object): Promise<Blob> {
  if (blob instanceof Blob) return blob;
  const read: unknown = Reflect.get(blob, 'arrayBuffer');
  const bytes = viewOf(typeof read === 'function' ? await read.call(blob) : bufferOfJsdom(blob));
  if (bytes === undefined)
    throw new TypeError('this Blob is an imitation that cannot be read; send its bytes instead');
  return new Blob([new Uint8Array(bytes)]);
}

/** In jsdom 26, only a `FileReader` reads a Blob. That class may not be global, and fake timers stop it. */
function bufferOfJsdom(blob: object): unknown {
  const key = Object.getOwnPropertySymbols(blob).find(({ description }) => description === 'impl');
  return key && Reflect.get(Object(Reflect.get(blob, key)), '_buffer');
}

const withCrlf = (text: string): string => text.replaceAll(/\r\n?|\n/g, '\r\n');
const quoted = (text: string): string => `"${text.replaceAll(/["\r\n]/g, encodeURIComponent)}"`;

/** Encodes a form as `multipart/form-data`, by the rules of the HTML standard. */
async function encodeForm(host: Host, form: FormData): Promise<EncodedBody> {
  const boundary = `backtab-${randomId(host)}`;
  const parts: BlobPart[] = [];
  for (const [name, value] of Array.from(form)) {
    parts.push(`--${boundary}\r\nContent-Disposition: form-data; name=${quoted(withCrlf(name))}`);
    if (typeof value === 'string') {
      parts.push(`\r\n\r\n${withCrlf(value)}\r\n`);
    } else {
      const type = value.type || 'application/octet-stream';
      parts.push(`; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`);
      parts.push(await ownBlob(value), '\r\n');
    }
  }
  const content = new Blob([...parts, `--${boundary}--\r\n`]);
  return { content, type: `multipart/form-data; boundary=${boundary}` };
}
