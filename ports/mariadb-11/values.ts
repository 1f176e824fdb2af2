/** Converts MariaDB's answers to JavaScript's values. */
import { shaped } from '../shared/client/sql-session.ts';
import { integerOf } from '../shared/client/values.ts';
import type { QueryOptions, QueryResult } from './client-types.ts';
import type { Answer, Column } from './protocol.ts';

/** Its rows fit the type that the caller states. */
export type Result = QueryResult<never>;

/** The protocol's numbers of types. */
const [integers, floats, dates] = [
  [1, 2, 3, 8, 9, 13],
  [4, 5],
  [7, 10, 12],
];

export function resultOf(answer: Answer | undefined, options: QueryOptions): Result {
  const { columns, rows = [], affectedRows = 0, insertId = 0n, info = '' } = answer ?? {};
  const fields = (columns ?? []).map(({ name, type }) => ({ name, type }));
  const parsers = (columns ?? []).map((column) => parserOf(column, options));
  const values = rows.map((row) =>
    row.map((value, index) => (typeof value === 'string' ? parsers[index]?.(value) : value)),
  );
  const [, matched = affectedRows, changed = 0] = /matched: (\d+) +Changed: (\d+)/.exec(info) ?? [];
  return {
    // cast: the caller states their type.
    rows: shaped(values, fields, options) as never[],
    rowCount: columns ? rows.length : Number(matched),
    changedRows: Number(changed),
    insertId: integerOf(String(insertId)),
    fields,
  };
}

function parserOf({ type, isJson }: Column, options: QueryOptions): (text: string) => unknown {
  // A script may ask for its results in UTF-16.
  if (integers.includes(type)) return (text) => (text.includes('\0') ? text : integerOf(text));
  if (floats.includes(type)) return Number;
  if (dates.includes(type) && options.dates !== 'text') return parseDate;
  return isJson ? parseJson : String;
}

function parseDate(text: string): Date | string {
  const [day = '', time = '00:00:00'] = text.split(' ');
  const date = new Date(`${day}T${time}Z`);
  // With ALLOW_INVALID_DATES, February has a 31st.
  return date.getUTCDate() === Number(day.slice(-2)) ? date : text;
}

/** The check of a JSON column can be turned off. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
