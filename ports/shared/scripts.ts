/** Reads the SQL scripts and dumps of a database's option `init`. */
import { binary, bytesOf, read, userFiles, type Reader } from 'backtab/server';

/** SQL text, or the bytes or URL of a file. */
export type Script = string | Uint8Array | Blob | URL;

const script: Reader<unknown> = (value) => {
  const { raw } = value;
  if (typeof raw === 'string' && /^(?!\s*--)[^\n;'"]+\.(sql|dump|tar|gz|zst)$/i.test(raw))
    throw value.error(
      'a string is SQL; give a file as a URL, such as pathToFileURL(path), or in a cluster file as {"$file": PATH}',
    );
  if (userFiles.isLocation(raw) || ArrayBuffer.isView(raw)) return raw;
  if (typeof raw === 'object' && raw !== null && 'arrayBuffer' in raw) return raw;
  throw value.wrong('SQL, or the bytes, Blob or URL of a script or dump');
};

/** Reads the option. */
export const readInit: Reader<unknown> = (value) =>
  (Array.isArray(value.raw) ? read.list(script) : script)(value);

/** The scripts in order, each with its name in messages. */
export function namedScripts(init: Script | readonly Script[]): [name: string, script: Script][] {
  const scripts = [init].flat();
  return scripts.map((each, index) => [scripts.length === 1 ? 'init' : `init[${index}]`, each]);
}

async function bytesAt(source: Script): Promise<Uint8Array> {
  if (typeof source === 'string') return bytesOf(source);
  if (userFiles.isLocation(source))
    return await userFiles.readWhole(userFiles.locate(source), 'check the URL');
  if (!ArrayBuffer.isView(source)) return new Uint8Array(await source.arrayBuffer());
  return new Uint8Array(source.buffer, source.byteOffset, source.byteLength);
}

/** Resolves to a script's bytes, decompressed if they are in gzip or zstd. */
export async function readScript(source: Script): Promise<Uint8Array> {
  return await binary.decompress(await bytesAt(source));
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
