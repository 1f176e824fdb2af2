/** Loads the scripts and dumps of the option `init`. */
import { isUrl, locate, readWhole } from '../../servers/src/locations.ts';
import { bytesIn } from '../../servers/src/snapshot.ts';
import { readAll } from '../../servers/src/streams.ts';
import { bytesOf, textOf } from '../../servers/src/text.ts';
import { list, type Reader } from '../../shim/src/json.ts';
import { runClient, type Target } from './clients.ts';

/** SQL text, or the bytes or URL of a file. */
export type Script = string | Uint8Array | Blob | URL;

const script: Reader<unknown> = (value) => {
  const { raw } = value;
  if (typeof raw === 'string' && /^(?!\s*--)[^\n;'"]+\.(sql|dump|tar|gz)$/i.test(raw))
    throw value.error('a string is SQL; give a file as a URL, such as pathToFileURL(path)');
  if (typeof raw === 'string' || isUrl(raw) || ArrayBuffer.isView(raw)) return raw;
  if (typeof raw === 'object' && raw !== null && 'arrayBuffer' in raw) return raw;
  throw value.wrong('SQL, or the bytes, Blob or URL of a script or dump');
};

/** Reads the option. */
export const readInit: Reader<unknown> = (value) =>
  (Array.isArray(value.raw) ? list(script) : script)(value);

/** Loads each script in turn. @throws Error at the first statement that fails. */
export async function load(init: Script | readonly Script[], target: Target): Promise<void> {
  const scripts = [init].flat();
  for (const [index, each] of scripts.entries()) {
    const name = scripts.length === 1 ? 'init' : `init[${index}]`;
    try {
      const bytes = await contentsOf(each);
      const files = { [`/${name}`]: bytes };
      if (isArchive(bytes)) {
        // The roles of the machine that was dumped do not exist here.
        const args = ['--exit-on-error', '--no-owner', '--no-acl', '--dbname=', name];
        await runClient('pg_restore', args, target, { files });
      } else {
        const args = ['-Xq', '--set=ON_ERROR_STOP=1', '--output=/dev/null', `--file=${name}`];
        await runClient('psql', args, target, { files });
      }
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new Error(`PostgreSQL cannot load the option ${name}: ${reason}${hintFor(reason)}`, {
        cause,
      });
    }
  }
}

/** The remedies for what commonly goes wrong with a file from elsewhere. */
function hintFor(reason: string): string {
  if (/role ".*" does not exist/.test(reason))
    return '\nDump with --no-owner --no-acl, or create the role with the option user or an earlier script.';
  return reason.includes('invalid byte sequence for encoding "UTF8"')
    ? "\nSave the file as UTF-8, or begin it with a line such as SET client_encoding = 'WIN1252';"
    : '';
}

async function bytesAt(source: Script): Promise<Uint8Array> {
  if (typeof source === 'string') return bytesOf(source);
  if (isUrl(source)) return await readWhole(locate(source), 'check the URL');
  return (await bytesIn(source)) ?? new Uint8Array(0);
}

async function contentsOf(source: Script): Promise<Uint8Array> {
  let bytes = await bytesAt(source);
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    const plain = new Blob([new Uint8Array(bytes)])
      .stream()
      .pipeThrough(new DecompressionStream('gzip'));
    bytes = await readAll(plain);
  }
  if (isArchive(bytes)) return bytes;
  const encoding = wideEncodingOf(bytes);
  if (encoding !== undefined)
    bytes = bytesOf(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  // psql would drop the rest of each line.
  if (bytes.includes(0))
    throw new Error('it is neither SQL in a known encoding nor a dump of pg_dump');
  return bytes;
}

/** PowerShell redirects output as UTF-16. SQL begins with an ASCII character, unless it has a byte order mark. */
function wideEncodingOf([first, second]: Uint8Array): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0)
    ? 'utf-16be'
    : undefined;
}

/** Whether it is in the custom or the tar format of pg_dump. */
function isArchive(bytes: Uint8Array): boolean {
  return /^(PGDMP|toc\.dat\0)/.test(textOf(bytes.subarray(0, 8)));
}
