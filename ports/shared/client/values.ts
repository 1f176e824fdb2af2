/** What the clients' conversions of values share. */
import { checks } from 'backtab/server';

const { classOf } = checks;

export const isDate = (value: unknown): value is Date => classOf(value) === 'Date';

/** The bytes of a buffer or of any view, without a copy. */
export function bufferOf(value: unknown): Buffer | undefined {
  const bytes = typeof value === 'object' ? checks.viewOf(value) : undefined;
  return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Reads the Blobs among the values. The result is no promise if there is none, which saves a turn. */
export function withBlobsRead(values: readonly unknown[]): readonly unknown[] | Promise<unknown[]> {
  if (!values.some(checks.isBlob)) return values;
  return Promise.all(
    values.map(async (each) => (checks.isBlob(each) ? [await checks.loadBytes(each)] : [each])),
    // A promise that the caller has not awaited stays one, and is refused.
  ).then((all) => all.map(([each]) => each));
}

/** A number if that is exact, and otherwise a bigint. */
export function integerOf(text: string): number | bigint {
  const number = Number(text);
  return Number.isSafeInteger(number) ? number : BigInt(text);
}

/**
 * A bigint becomes a string, because `JSON.parse` would round a number on its way back.
 *
 * @throws TypeError for what would lose its contents, such as a `Map` or a promise.
 */
export function jsonOf(value: unknown): string {
  const kind = classOf(value);
  if (kind === 'Object' || kind === 'Array' || 'toJSON' in Object(value))
    return JSON.stringify(value, (_, each: unknown) =>
      typeof each === 'bigint' ? String(each) : each,
    );
  if (kind === 'Promise') throw new TypeError('a parameter is a promise; await it');
  throw new TypeError(
    `a parameter cannot be of the type ${kind}; convert it to text, bytes or a plain object`,
  );
}

/** The text of an object. One that JSON has as a string, such as a `URL` or a decimal, gets no quotes. */
export function textOfObject(value: unknown): string {
  const json = jsonOf(value);
  return json.startsWith('"') ? String(JSON.parse(json)) : json;
}

/** @throws TypeError if the date is invalid. */
export function isoOf(date: Date): string {
  if (Number.isNaN(date.getTime())) throw new TypeError('a parameter is an invalid Date');
  return date.toISOString();
}
