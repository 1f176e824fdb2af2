/** A prompt with the syntax and output of the client `mariadb`, which the package does not contain. */
import { binary, bytesOf, textOf, type PromptSession } from 'backtab/server';
import { withReconnects } from '../shared/reconnects.ts';
import { Client, inSession, MariaDBError, type Answer, type Row } from './protocol.ts';
import { newClientState, statementsOf, type Statement, type Typing } from './statements.ts';

/** The types whose values are aligned to the right. */
const NUMBERS = new Set([0, 1, 2, 3, 4, 5, 8, 9, 13, 246]);

/** Runs the server and a prompt for SQL, for `<backtab-prompt>`. */
export async function prompt(session: PromptSession): Promise<void> {
  const server = await session.startServer();
  const { MYSQL_USER: user = '', MYSQL_PWD: password } = server.env;
  const login = { user, password: password === '' ? undefined : password };
  let database = server.env['MYSQL_DATABASE'];
  const state = newClientState();

  await withReconnects(session, server, async (conversation, readLine) => {
    const client = new Client(conversation);
    await client.logIn({ ...login, database });
    const valueOf = async (expression: string): Promise<string> =>
      textOf((await client.query(`SELECT ${expression} AS it LIMIT 1`))?.[0]?.['it'] ?? '');
    const kill = `KILL QUERY ${await valueOf('CONNECTION_ID()')}`;
    const typing: Typing = { rest: new Uint8Array(0), hasQuit: false };
    const label = (): string =>
      typing.rest.length > 0 ? '    -> ' : `MariaDB [${database || '(none)'}]> `;

    function* split(line: string): Generator<Statement> {
      const script = binary.concatenate([typing.rest, bytesOf(`${line}\n`)]);
      typing.rest = new Uint8Array(0);
      try {
        yield* statementsOf(script, client, { client: state, typing });
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        void session.print(`ERROR: ${error.message}\n`);
      }
    }

    async function run({ sql, isSource = false, isVertical = false }: Statement): Promise<string> {
      if (isSource) return 'ERROR: this prompt has no files; paste the script\n';
      let text = '';
      try {
        await client.execute(
          sql,
          (answer) => (text += format(answer, client.warningCount, isVertical)),
        );
        const changes = /^use\b|\bdrop\s+(database|schema)\b/i.exec(textOf(sql));
        if (changes !== null) database = await valueOf('DATABASE()');
        return changes !== null && changes[1] === undefined ? 'Database changed\n' : text;
      } catch (error) {
        if (!(error instanceof MariaDBError)) throw error;
        return `${text}ERROR ${error.errno} (${error.sqlState}): ${error.message}\n`;
      }
    }

    while (!typing.hasQuit) {
      session.onInterrupt = () => {
        typing.rest = new Uint8Array(0);
        void session.print(`^C\n${label()}`);
      };
      const line = await readLine(label());
      if (line === undefined) break;
      session.onInterrupt = () =>
        void server
          .connect()
          .then((other) => inSession(other, login, (each) => each.query(kill)))
          .catch((error: unknown) => session.print(`Cannot interrupt it: ${String(error)}\n`));
      for (const statement of split(line)) await session.print(await run(statement));
    }
    await client.quit();
  });
}

const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

function format(answer: Answer, warningCount: number, isVertical: boolean): string {
  const { columns, rows = [], affectedRows = 0, info = '' } = answer;
  const warnings = warningCount > 0 ? `, ${counted(warningCount, 'warning')}` : '';
  if (columns === undefined)
    return `Query OK, ${counted(affectedRows, 'row')} affected${warnings}\n${info && `${info}\n`}\n`;
  if (rows.length === 0) return `Empty set${warnings}\n\n`;
  const [names, cells] = [columns.map(({ name }) => name), rows.map((row) => row.map(cellOf))];
  const lines = isVertical
    ? recordsOf(names, cells)
    : tableOf(
        names,
        cells,
        columns.map(({ type }) => NUMBERS.has(type)),
      );
  return `${lines.join('\n')}\n${counted(rows.length, 'row')} in set${warnings}\n\n`;
}

function cellOf(value: Row[string]): string {
  if (value === null || typeof value === 'string') return value ?? 'NULL';
  const digits = Array.from(value, (byte) => byte.toString(16).padStart(2, '0'));
  return `0x${digits.join('').toUpperCase()}`;
}

/** Marks take no column, and East Asian characters two. */
const widthOf = (text: string): number =>
  text
    .replaceAll(/\p{Mn}/gu, '')
    .replaceAll(/[\u2e80-\ua4cf\uac00-\ud7a3\uff01-\uff60]/g, '..')
    .replaceAll(/./gu, '.').length;

function tableOf(names: string[], rows: string[][], isNumber: boolean[]): string[] {
  const widths = names.map((name, index) =>
    rows.reduce((most, row) => Math.max(most, widthOf(row[index] ?? '')), widthOf(name)),
  );
  const lineOf = (row: string[]): string => {
    const padded = row.map((cell, index) => {
      const blanks = ' '.repeat((widths[index] ?? 0) - widthOf(cell));
      return row !== names && isNumber[index] ? blanks + cell : cell + blanks;
    });
    return `| ${padded.join(' | ')} |`;
  };
  const rule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`;
  return [rule, lineOf(names), rule, ...rows.map(lineOf), rule];
}

function recordsOf(names: string[], rows: string[][]): string[] {
  const [width, stars] = [Math.max(...names.map(({ length }) => length)), '*'.repeat(27)];
  return rows.flatMap((row, number) => [
    `${stars} ${number + 1}. row ${stars}`,
    ...names.map((name, index) => `${name.padStart(width)}: ${row[index]}`),
  ]);
}
