/** Loads the scripts and dumps of the option `init`. */
import { locate, readWhole } from '../../servers/src/locations.ts';
import { bytesIn } from '../../servers/src/snapshot.ts';
import { readAll } from '../../servers/src/streams.ts';
import { bytesOf, textOf } from '../../servers/src/text.ts';
import { list, type Reader } from '../../shim/src/json.ts';
import { runClient, type Target } from './clients.ts';

/** SQL text, or the bytes or URL of a file. */
export type Script = string | Uint8Array | Blob | URL;

const script: Reader<unknown> = (value) => {
  const { raw } = value;
  if (typeof raw === 'string' && /^[\w./\\:-]+\.(sql|dump|tar|gz)$/.test(raw))
    throw value.error('a string is SQL; give a file as a URL, such as pathToFileURL(path)');
  if (typeof raw === 'string' || raw instanceof URL || ArrayBuffer.isView(raw)) return raw;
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
      throw new Error(`PostgreSQL cannot load the option ${name}: ${reason}`, { cause });
    }
  }
}

async function contentsOf(source: Script): Promise<Uint8Array> {
  if (typeof source === 'string') return bytesOf(source);
  let bytes =
    source instanceof URL
      ? await readWhole(locate(source), 'check the URL')
      : ((await bytesIn(source)) ?? new Uint8Array(0));
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    const plain = new Blob([new Uint8Array(bytes)])
      .stream()
      .pipeThrough(new DecompressionStream('gzip'));
    bytes = await readAll(plain);
  }
  // PowerShell redirects output as UTF-16.
  const mark = [...bytes.subarray(0, 2)].join();
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[mark];
  return encoding === undefined ? bytes : bytesOf(new TextDecoder(encoding).decode(bytes));
}

/** Whether it is in the custom or the tar format of pg_dump. */
function isArchive(bytes: Uint8Array): boolean {
  return /^(PGDMP|toc\.dat\0)/.test(textOf(bytes.subarray(0, 8)));
}
