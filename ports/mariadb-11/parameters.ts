/** Writes the parameters of a call into its SQL, with the escaping library of the driver mysql2. */
import { escape, format, raw, type SqlValue } from 'sql-escaper';
import { bufferOf, isDate, isoOf, textOfObject } from '../shared/client/values.ts';
import { sqlOf } from './literals.ts';
import { placeholdersOf, type Settings } from './placeholders.ts';

/** Writes text as SQL. */
type Quote = (text: string) => string;

/**
 * Replaces each `?` by its value.
 *
 * @param maxBytes - The longest SQL that the server takes. Long text gets a compact form only to stay within it.
 * @throws TypeError
 */
export function withParameters(
  sql: string,
  params: readonly unknown[],
  settings: Settings,
  maxBytes: number,
): string {
  if (params.length === 0) return sql;
  const text = formatted(sql, params, settings, false);
  // No code unit takes more than three bytes.
  const fits = 3 * text.length <= maxBytes || Buffer.byteLength(text) <= maxBytes;
  return fits ? text : formatted(sql, params, settings, true);
}

function formatted(
  sql: string,
  params: readonly unknown[],
  settings: Settings,
  isCompact: boolean,
): string {
  const placeholderAt = placeholdersOf(sql, params, settings);
  const unused = new Set(params.keys());
  const values = Array.from(params, (value, index) => ({
    toSqlString() {
      unused.delete(index);
      const quote: Quote = (text) => sqlOf(text, placeholderAt(index), isCompact);
      return escape(parameterOf(value, quote), true, 'Z', settings);
    },
  }));
  const text = format(sql, values, true, 'Z', settings);
  if (unused.size > 0)
    throw new TypeError('there are more parameters than placeholders; write one ? for each');
  return text;
}

function parameterOf(value: unknown, quote: Quote): SqlValue {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string') return raw(quote(value));
  if (typeof value === 'bigint' || typeof value === 'boolean') return value;
  if (typeof value === 'number') {
    if (!Number.isFinite(value))
      throw new TypeError(`a parameter is ${value}, which MariaDB cannot store`);
    return value;
  }
  if (Array.isArray(value)) {
    if (value.length === 0)
      throw new TypeError(
        "a list of values cannot be empty; pass [null] for IN (?), or '[]' for JSON",
      );
    return Array.from(value, (each) => parameterOf(each, quote));
  }
  if (isDate(value)) return isoOf(value).slice(0, -1).replace('T', ' ');
  // The library would turn an object's members into SQL.
  return bufferOf(value) ?? raw(quote(textOfObject(value)));
}
