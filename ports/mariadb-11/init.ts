/** Loads the scripts and dumps of the option `init`. */
import type { Running } from 'backtab/server';
import { namedScripts, narrowed, readScript, type Script } from '../shared/scripts.ts';
import { inSession, MariaDBError, type Login } from './protocol.ts';
import { runScript } from './script.ts';

/** The remedies for what commonly goes wrong with a file from elsewhere, by the error's number. */
const HINTS: Readonly<Record<number, string>> = {
  1153: "Raise the limit with settings: { max_allowed_packet: '1G' }.",
  1193: 'If this is a dump of MySQL that sets GTID_PURGED, make it with --set-gtid-purged=OFF.',
  1300: 'Save the file as UTF-8, or begin it with a line such as SET NAMES latin1;',
  1366: 'If the file is not in UTF-8, begin it with a line such as SET NAMES latin1;',
  4166: 'Give the data to the server with the option files, and leave out LOCAL.',
};

/** How files of zip, xz, bzip2 and 7-Zip begin. */
const PACKED = /^(PK..[^ -~]\0|\xfd7zXZ|BZh\d1AY&SY|7z\xbc\xaf)/s;

/** Loads each script in a session of its own. @throws Error at the first statement that fails. */
export async function load(
  init: Script | readonly Script[],
  running: Running,
  login: Login,
): Promise<void> {
  for (const [name, each] of namedScripts(init)) {
    try {
      const script = narrowed(await readScript(each));
      if (PACKED.test(String.fromCharCode(...script.subarray(0, 10))))
        throw new Error('it is compressed, but not with gzip or zstd; unpack it first');
      await inSession(await running.connect(), login, async (session) => {
        await runScript(session, script);
        // Without autocommit, the end of the session would drop the rows.
        await session.query('COMMIT');
      });
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      const hint = cause instanceof MariaDBError ? (HINTS[cause.errno] ?? []) : [];
      const lines = [`MariaDB cannot load the option ${name}: ${reason}`, hint].flat();
      throw new Error(lines.join('\n'), { cause });
    }
  }
}
