/** Runs a script as the client `mariadb` does, statement by statement. */
import { binary, bytesOf, textOf } from 'backtab/server';
import { MariaDBError, type Row, type Session } from './protocol.ts';
import { lineOf, statementsOf, type ScriptOptions } from './statements.ts';

const [DUPLICATE_KEY, SYNTAX_ERROR] = [1062, 1064];

/** The group is the table's database, if the statement names it. */
const INSERTS_ZONE_NAME = /^INSERT\s+(?:INTO\s*)?([`"]?mysql[`"]?\s*\.\s*)?[`"]?time_zone_name\b/i;

/**
 * Resolves to the rows of the last statement that has a result.
 *
 * @throws MariaDBError that names the line of the first statement that fails.
 */
export async function runScript(
  session: Session,
  script: Uint8Array,
  options?: ScriptOptions,
): Promise<Row[]> {
  let rows: Row[] = [];
  for (const { sql, offset } of statementsOf(script, session, options)) {
    try {
      rows = (await run(session, sql)) ?? rows;
    } catch (error) {
      if (!(error instanceof MariaDBError)) throw error;
      const lines = [
        `error ${error.errno} at line ${lineOf(script, offset)}: ${error.message}`,
        ...hintsFor(error, sql),
      ];
      throw new MariaDBError(error.errno, lines.join('\n'));
    }
  }
  return rows;
}

/** Lets a script that was written for empty time zone tables replace the package's zones by its own. */
async function run(session: Session, sql: Uint8Array): Promise<Row[] | undefined> {
  try {
    return await session.query(sql);
  } catch (error) {
    const isDuplicate = error instanceof MariaDBError && error.errno === DUPLICATE_KEY;
    const match = isDuplicate && INSERTS_ZONE_NAME.exec(textOf(sql));
    if (!match) throw error;
    if (!match[1] && (await session.query('SELECT DATABASE() AS name'))?.[0]?.['name'] !== 'mysql')
      throw error;
    return await session.query(
      binary.concatenate([bytesOf('REPLACE'), sql.subarray('INSERT'.length)]),
    );
  }
}

/** The remedy for a syntax error that the way of running the script may have caused. */
function hintsFor({ errno, message }: MariaDBError, sql: Uint8Array): string[] {
  if (errno !== SYNTAX_ERROR) return [];
  return message.includes("near ''") && /\bBEGIN\b/i.test(textOf(sql))
    ? ['A statement that contains semicolons needs DELIMITER // before it, and // at its end.']
    : [];
}
