/** Loads the scripts, dumps and folders of the option `init`. */
import type { Running } from 'backtab/server';
import { searchable } from '../shared/lines.ts';
import { find, type Script } from '../shared/places.ts';
import { reasonOf } from '../shared/reason.ts';
import { decoded, failureOf, stepsOf, type Source, type Step } from '../shared/scripts.ts';
import { serverWarnings, type ServerWarning } from '../shared/warnings.ts';
import { DumpEnd } from './dump-end.ts';
import { inSession, MariaDBError, type Login, type Session } from './protocol.ts';
import { COUNTS_ROWS, runScript } from './script.ts';
import { lineOf, newClientState } from './statements.ts';

/** The remedies for what commonly goes wrong with a file from elsewhere, by the error's number. */
const HINTS: Readonly<Record<number, string>> = {
  1153: "Raise the limit with settings: { max_allowed_packet: '1G' }.",
  1193: 'If this is a dump of MySQL that sets GTID_PURGED, make it with --set-gtid-purged=OFF.',
  1300: 'Save the file as UTF-8, or begin it with a line such as SET NAMES latin1;',
  1366: 'If the file is not in UTF-8, begin it with a line such as SET NAMES latin1;',
  4166: 'Give the data to the server with the option files, and leave out LOCAL.',
};

/** How deeply `source` may nest. A script has no conditions, so one that includes itself never ends. */
const MAX_DEPTH = 32;

/** What MariaDB refuses in a transaction, and `source`, which may hide it. DDL merely commits. */
const NEEDS_NO_TRANSACTION =
  /\b(set\s+transaction|xa\s+(start|begin)|(sql_log_bin|binlog_\w+|gtid_\w+|skip_\w*replication|(tx|transaction)_isolation|\w*read_only)\s*:?=|(start|stop)\s+(slave|replica))|^[ \t]*(source[ \t].*\.sql|\\\.)/im;

/** An error that names its file. Its cause is the original one. */
class ScriptError extends Error {}

/** Loads each script in a session of its own. @throws Error at the first statement that fails. */
export async function load(
  init: Source | readonly Source[],
  running: Running,
  login: Login,
  skipUnnumbered?: boolean,
): Promise<void> {
  const warn = serverWarnings('MariaDB');
  for (const step of await stepsOf('MariaDB', init, skipUnnumbered)) {
    try {
      if (step.kind === 'directory-dump')
        throw new Error(`${step.root.name} is a dump of PostgreSQL; give one of mariadb-dump`);
      await inSession(await running.connect(), login, (session) => runStep(step, session, warn));
    } catch (error) {
      const cause = error instanceof ScriptError ? error.cause : error;
      const hint = cause instanceof MariaDBError ? HINTS[cause.errno] : undefined;
      throw Object.assign(failureOf('MariaDB', step, error, hint), { cause });
    }
  }
}

async function runStep(
  { scripts, root, option, kind, transaction }: Step,
  session: Session,
  warn: ServerWarning,
): Promise<void> {
  const runFile = async (
    { place, bytes }: Script,
    client = newClientState(),
    depth = 0,
  ): Promise<void> => {
    const include = async (path: string, line: number): Promise<void> => {
      let script: Script;
      try {
        if (depth === MAX_DEPTH) throw new Error('the file includes itself; remove this command');
        const found = await find(path, place, root);
        script = { ...found, bytes: await decoded(found.bytes) };
      } catch (cause) {
        throw new Error(`line ${line}: source ${path}: ${reasonOf(cause)}`, { cause });
      }
      await runFile(script, client, depth + 1);
    };
    const observer = new DumpEnd({ place, bytes });
    try {
      await runScript(session, bytes, {
        client,
        observer,
        include,
        joinsBodies: kind === 'migration',
        warn: COUNTS_ROWS.test(searchable(bytes))
          ? undefined
          : (message, offset) => warn(message, () => `${place.name}:${lineOf(bytes, offset)}`),
      });
      observer.finish();
    } catch (cause) {
      if (cause instanceof ScriptError || place.name === option) throw cause;
      throw new ScriptError(`${place.name}: ${reasonOf(cause)}`, { cause });
    }
  };
  const begins =
    transaction !== undefined &&
    transaction.scope !== 'query' &&
    !scripts.some(({ bytes }) => NEEDS_NO_TRANSACTION.test(searchable(bytes)));
  if (begins) await session.query('START TRANSACTION');
  for (const script of scripts) await runFile(script);
  // Without autocommit, the end of the session would drop the rows.
  await session.query('COMMIT');
}
