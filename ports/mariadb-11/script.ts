/** Runs a script as the client `mariadb` does, statement by statement. */
import { binary, bytesOf, textOf } from 'backtab/server';
import { MariaDBError, type Row, type Session } from './protocol.ts';
import { lineOf, statementsOf, type ScriptOptions } from './statements.ts';

const [DUPLICATE_KEY, SYNTAX_ERROR] = [1062, 1064];

/** The group is the table's database, if the statement names it. */
const INSERTS_ZONE_NAME = /^INSERT\s+(?:INTO\s*)?([`"]?mysql[`"]?\s*\.\s*)?[`"]?time_zone_name\b/i;

/** The functions whose results a query of the client's own would change. */
export const COUNTS_ROWS = /\b(row_count|found_rows)\s*\(|=\s*row_count\b/i;

/** How a script is run. */
export interface RunOptions extends ScriptOptions {
  /** Runs the file of a `source` command. */
  readonly include?: (path: string, line: number) => Promise<void>;
  /** Whether a routine needs no `DELIMITER`, as for the migration tools that let the server split a file. */
  readonly joinsBodies?: boolean;
  /** Once it is aborted, no further statement begins. */
  readonly signal?: AbortSignal | undefined;
  /** Gets the server's warnings, without its notes, and where their statement begins. */
  readonly warn?: ((message: string, offset: number) => void) | undefined;
}

/**
 * Resolves to the rows of the last statement that has a result.
 *
 * @throws MariaDBError that names the line of the first statement that fails.
 */
export async function runScript(
  session: Session,
  script: Uint8Array,
  options: RunOptions = {},
): Promise<Row[]> {
  let rows: Row[] = [];
  const statements = statementsOf(script, session, options);
  /** Only the server knows where a body ends, and it runs nothing of a statement that it cannot parse. */
  const runJoined = async (first: Uint8Array): Promise<Row[] | undefined> => {
    for (let sql = first; ;) {
      try {
        return await run(session, sql);
      } catch (error) {
        const next = options.joinsBodies === true && isCutOff(error, sql) && statements.next();
        if (next === false || next.done === true) throw error;
        sql = binary.concatenate([sql, bytesOf(';\n'), next.value.sql]);
      }
    }
  };
  for (const { sql, offset, isSource = false } of statements) {
    options.signal?.throwIfAborted();
    if (isSource) {
      await options.include?.(textOf(sql), lineOf(script, offset));
      continue;
    }
    try {
      rows = (await runJoined(sql)) ?? rows;
    } catch (error) {
      if (!(error instanceof MariaDBError)) throw error;
      const lines = [
        `error ${error.errno} at line ${lineOf(script, offset)}: ${error.message}`,
        ...(isCutOff(error, sql) && /\bBEGIN\b/i.test(textOf(sql)) && options.joinsBodies !== true
          ? [
              'A statement that contains semicolons needs DELIMITER // before it, and // at its end.',
            ]
          : []),
      ];
      throw new MariaDBError(error.errno, lines.join('\n'), error.sqlState);
    }
    if (options.warn === undefined || session.warningCount === 0) continue;
    for (const row of (await session.query('SHOW WARNINGS')) ?? [])
      if (textOf(row['Level'] ?? '') !== 'Note') options.warn(textOf(row['Message'] ?? ''), offset);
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

/** Whether a statement has failed because it ends inside a compound statement. */
function isCutOff(error: unknown, sql: Uint8Array): boolean {
  if (!(error instanceof MariaDBError) || error.errno !== SYNTAX_ERROR) return false;
  return error.message.includes("near ''") && /\b(BEGIN|THEN|LOOP|DO|REPEAT)\b/i.test(textOf(sql));
}
