/** Reads the SQL scripts and dumps of a database's option `init`. */
import { list, type Reader } from '../../shim/src/json.ts';
import { isUrl, locate, readWhole } from '../../shim/src/server/locations.ts';
import { bytesIn } from '../../shim/src/server/snapshot.ts';
import { readAll } from '../../shim/src/server/streams.ts';
import { bytesOf } from '../../shim/src/server/text.ts';

/** SQL text, or the bytes or URL of a file. */
export type Script = string | Uint8Array | Blob | URL;

const script: Reader<unknown> = (value) => {
  const { raw } = value;
  if (typeof raw === 'string' && /^(?!\s*--)[^\n;'"]+\.(sql|dump|tar|gz)$/i.test(raw))
    throw value.error(
      'a string is SQL; give a file as a URL, such as pathToFileURL(path), or in a cluster file as {"$file": PATH}',
    );
  if (typeof raw === 'string' || isUrl(raw) || ArrayBuffer.isView(raw)) return raw;
  if (typeof raw === 'object' && raw !== null && 'arrayBuffer' in raw) return raw;
  throw value.wrong('SQL, or the bytes, Blob or URL of a script or dump');
};

/** Reads the option. */
export const readInit: Reader<unknown> = (value) =>
  (Array.isArray(value.raw) ? list(script) : script)(value);

/** The scripts in order, each with its name in messages. */
export function namedScripts(init: Script | readonly Script[]): [name: string, script: Script][] {
  const scripts = [init].flat();
  return scripts.map((each, index) => [scripts.length === 1 ? 'init' : `init[${index}]`, each]);
}

async function bytesAt(source: Script): Promise<Uint8Array> {
  if (typeof source === 'string') return bytesOf(source);
  if (isUrl(source)) return await readWhole(locate(source), 'check the URL');
  return (await bytesIn(source)) ?? new Uint8Array(0);
}

/** Resolves to a script's bytes, decompressed if they are gzipped. */
export async function readScript(source: Script): Promise<Uint8Array> {
  const bytes = await bytesAt(source);
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const packed = new Blob([new Uint8Array(bytes)]).stream();
  return await readAll(packed.pipeThrough(new DecompressionStream('gzip'))).catch(
    (cause: unknown) => {
      throw new Error('it is a gzip file that is truncated or corrupt', { cause });
    },
  );
}

/** Converts SQL in UTF-16 to UTF-8, and leaves any other as it is. */
export function narrowed(bytes: Uint8Array): Uint8Array {
  const encoding = wideEncodingOf(bytes);
  if (encoding === undefined) return bytes;
  return bytesOf(new TextDecoder(encoding, { fatal: true }).decode(bytes));
}

/** PowerShell redirects output as UTF-16. SQL begins with an ASCII character, unless it has a byte order mark. */
function wideEncodingOf([first, second]: Uint8Array): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0)
    ? 'utf-16be'
    : undefined;
}
