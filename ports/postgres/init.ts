/** Loads the scripts and dumps of the option `init`. */
import { textOf } from 'backtab/server';
import { namedScripts, narrowed, readScript, type Script } from '../shared/scripts.ts';
import { runClient, type Target } from './clients.ts';

/** Loads each script in turn. @throws Error at the first statement that fails. */
export async function load(init: Script | readonly Script[], target: Target): Promise<void> {
  for (const [name, each] of namedScripts(init)) {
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

async function contentsOf(source: Script): Promise<Uint8Array> {
  const stored = await readScript(source);
  if (isArchive(stored)) return stored;
  const bytes = narrowed(stored);
  // psql would drop the rest of each line.
  if (bytes.includes(0))
    throw new Error('it is neither SQL in a known encoding nor a dump of pg_dump');
  return bytes;
}

/** Whether it is in the custom or the tar format of pg_dump. */
function isArchive(bytes: Uint8Array): boolean {
  return /^(PGDMP|toc\.dat\0)/.test(textOf(bytes.subarray(0, 8)));
}
