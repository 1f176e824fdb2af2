/**
 * Interrupts a statement, and finds out whether that has cut it short. `GET_LOCK` and `BENCHMARK` just return when
 * they are killed, and `DO` turns the error into a warning.
 */
import { textOf } from 'backtab/server';
import { rowsOf, type Client, type Row } from './protocol.ts';
import { tokensOf, type Quoting, type Token } from './tokens.ts';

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
  readonly quoting: Quoting;
  readonly hasWarnings: boolean;
}

/** Runs SQL on the call's connection. */
type Ask = (sql: string) => Promise<Row[]>;

/** Such a statement has stored its rows, whatever its functions have returned. */
const WRITE = /^(insert|replace|update|delete|create)$/;

/** The tokens of a lock's name that can be evaluated again: strings, variables, numbers and `CONCAT`. */
const CONSTANT = /^('.*|[@(),]|\d+|x|_utf8mb4|concat)$/;

/** Kills the statement of the connection with this number. */
export async function killQuery(client: Client, id: number): Promise<Activity> {
  // One packet leaves the least time between the two. Unlike a query of information_schema, SHOW writes no file.
  const rows = rowsOf(await client.execute(`SHOW FULL PROCESSLIST; KILL QUERY ${id}`));
  const row = rows?.find((each) => each['Id'] === String(id));
  return { statement: textOf(row?.['Info'] ?? ''), state: textOf(row?.['State'] ?? '') };
}

/** @param activities - One for each time that the call was killed. */
export async function wasCutShort(
  { sql, quoting, hasWarnings }: Call,
  activities: readonly Activity[],
  ask: Ask,
): Promise<boolean> {
  if (activities.length === 0) return false;
  const warnings = hasWarnings ? await ask('SHOW WARNINGS').catch(() => []) : [];
  if (warnings.some((row) => row['Code'] === String(ER_QUERY_INTERRUPTED))) return true;
  for (const { statement, state } of activities) {
    const tokens = [...tokensOf(statement, quoting)];
    const first = tokens[0]?.token ?? '';
    if (WRITE.test(first)) continue;
    if (firstArguments(tokens, 'benchmark').length > 0) return true;
    const names = firstArguments(tokens, 'get_lock');
    if (names.length > 0 && names.flat().every(({ token }) => CONSTANT.test(token))) {
      // The lock may have come between the look at the state and the kill.
      const held = names.map(
        (name) => `IS_USED_LOCK(${textIn(statement, name)}) = CONNECTION_ID()`,
      );
      const [row] = await ask(`SELECT ${held.join(' AND ')} AS held LIMIT 1`).catch(() => []);
      if (row?.['held'] !== '1') return true;
    } else if (state === 'User lock') return true;
    // A later statement has replaced the warning.
    else if (first === 'do' && !isSingleDo([...tokensOf(sql, quoting)])) return true;
  }
  return false;
}

const isSingleDo = (tokens: readonly Token[]): boolean =>
  tokens[0]?.token === 'do' && !tokens.slice(0, -1).some(({ token }) => token === ';');

const textIn = (sql: string, tokens: readonly Token[]): string =>
  sql.slice(tokens[0]?.start ?? 0, tokens.at(-1)?.end ?? 0);

/** The first argument of each call of a built-in function. */
function firstArguments(tokens: readonly Token[], name: string): Token[][] {
  return tokens.flatMap(({ token }, at) => {
    const isProcedure = tokens[at - 1]?.token === 'call';
    if (token !== name || tokens[at + 1]?.token !== '(' || isProcedure) return [];
    let depth = 0;
    const rest = tokens.slice(at + 2);
    const length = rest.findIndex((each) => {
      depth += +(each.token === '(') - +(each.token === ')');
      return each.token === ',' && depth === 0;
    });
    return [rest.slice(0, length)];
  });
}
