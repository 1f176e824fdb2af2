/**
 * Interrupts a statement, and finds out whether that has cut it short. `GET_LOCK` and `BENCHMARK` just return when
 * they are killed, and `DO` turns the error into a warning.
 */
import { textOf } from 'backtab/server';
import { rowsOf, type Answer, type Client, type Row } from './protocol.ts';

export const ER_QUERY_INTERRUPTED = 1317;

/** What a connection was doing just before `KILL QUERY`. Both members are empty if it was idle. */
export interface Activity {
  /** The statement, which may be one of a procedure. */
  readonly statement: string;
  readonly state: string;
}

/** A call that has ended without an error. */
export interface Call {
  readonly sql: string;
  readonly answer: Answer | undefined;
  readonly hasWarnings: boolean;
}

/** Runs SQL on the call's connection. */
type Ask = (sql: string) => Promise<Row[]>;

const beginning = (words: string): RegExp =>
  new RegExp(String.raw`^(?:\s|(?:#|--).*\n|/\*(?:[^*]|\*(?!/))*\*/)*(?:${words})\b`, 'i');

/** Such a statement has stored its rows, whatever its functions have returned. */
const WRITE = beginning('insert|replace|update|delete|create');
const DO = beginning('do');
const SELECTS_LOCK = beginning(String.raw`select\s+get_lock`);

/** The group is the lock's name, if that can be evaluated again. */
const GET_LOCK = /\bget_lock\s*\((?:\s*((?:_utf8mb4 X)?'(?:[^'\\]|'')*'|@\w+)\s*,)?/gi;

/** Kills the statement of the connection with this number. */
export async function killQuery(client: Client, id: number): Promise<Activity> {
  // One packet leaves the least time between the two. Unlike a query of information_schema, SHOW writes no file.
  const rows = rowsOf(await client.execute(`SHOW FULL PROCESSLIST; KILL QUERY ${id}`));
  const row = rows?.find((each) => each['Id'] === String(id));
  return { statement: textOf(row?.['Info'] ?? ''), state: textOf(row?.['State'] ?? '') };
}

/** @param activities - One for each time that the call was killed. */
export async function wasCutShort(
  { sql, answer, hasWarnings }: Call,
  activities: readonly Activity[],
  ask: Ask,
): Promise<boolean> {
  if (activities.length === 0) return false;
  const isSingle = !/;\s*\S/.test(sql);
  const values = answer?.rows?.flat() ?? [];
  if (isSingle && SELECTS_LOCK.test(sql) && values.length === 1) return values[0] === null;
  const warnings = hasWarnings ? await ask('SHOW WARNINGS').catch(() => []) : [];
  if (warnings.some((row) => row['Code'] === String(ER_QUERY_INTERRUPTED))) return true;
  for (const { statement, state } of activities) {
    if (WRITE.test(statement)) continue;
    if (/\bbenchmark\s*\(/i.test(statement)) return true;
    const names = Array.from(statement.matchAll(GET_LOCK), ([, name]) => name);
    if (names.length > 0 && !names.includes(undefined)) {
      // The lock may have come between the look at the state and the kill.
      const held = names.map((name) => `IS_USED_LOCK(${name}) = CONNECTION_ID()`).join(' AND ');
      const [row] = await ask(`SELECT ${held} AS held LIMIT 1`).catch(() => []);
      if (row?.['held'] !== '1') return true;
    } else if (state === 'User lock') return true;
    // A later statement has replaced the warning.
    else if (DO.test(statement) && !(isSingle && DO.test(sql))) return true;
  }
  return false;
}
