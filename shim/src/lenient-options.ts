/**
 * Checks options that earlier releases took without a check. Their programs may pass extra keys and odd
 * values, so most mistakes get a warning instead of an error.
 */
import { JsonError, JsonValue, type Fields, type JsonPath, type Reader } from './json.ts';
import { nearest } from './spelling.ts';

/** The options that keep or protect data, with their types. A program must not run without one that it has misspelled. */
const protective: Readonly<Record<string, string>> = {
  ...{ disk: 'string', directory: 'string', durability: 'string' },
  ...{ mounts: 'object', policy: 'object', readOnly: 'boolean', persist: 'boolean' },
};

/** Ordinary words that only resemble those. */
const ordinary = [
  'dist',
  'desk',
  'risk',
  'amounts',
  'amount',
  'counts',
  'rounds',
  'bounds',
  'months',
  'points',
];

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- they belong to the console
const warned = new Set<string>();

/** Prints a warning, unless this thread has printed it before. */
export function warnOnce(message: string): void {
  if (!warned.has(message)) console.warn(`backtab: ${message}`);
  warned.add(message);
}

/** The reader of an option whose value is checked elsewhere. */
export const unchecked: Reader<unknown> = ({ raw }) => raw;

/** The table of such options. */
export const uncheckedFields = (...keys: readonly string[]): Fields =>
  Object.fromEntries(keys.map((key) => [key, unchecked]));

/** Reads a function. */
export const callback: Reader<unknown> = (value) => {
  if (typeof value.raw !== 'function') throw value.wrong('a function');
};

/** Turns a reader's error into a warning. @param caller - The public function's name. */
export function warnOfValue(caller: string, value: JsonValue, read: Reader<unknown>): void {
  try {
    read(value);
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    warnOnce(`${caller}: ${error.message}`);
  }
}

/**
 * Warns of the keys that a table lacks, and of the values that its readers refuse.
 *
 * @param caller - The public function's name.
 * @returns the options, or an empty object if they are no object.
 * @throws JsonError for a promise, and for an evident misspelling of an option that keeps or protects data.
 */
export function lenientOptions<Options extends object>(
  caller: string,
  given: Options | null | undefined,
  fields: Fields,
  path: JsonPath = ['options'],
): Partial<Options> {
  if (given === undefined || given === null) return {};
  const value = new JsonValue(given, path);
  if (typeof given !== 'object' || Array.isArray(given)) {
    warnOfValue(caller, value, (each) => each.entries());
    return {};
  }
  for (const [key, member] of value.entries()) {
    if (member.raw === undefined || member.raw === null) continue;
    const read = Object.hasOwn(fields, key) ? fields[key] : undefined;
    if (read !== undefined) {
      warnOfValue(caller, member, read);
      continue;
    }
    const { word, isClose } = nearest(key, Object.keys(fields));
    const hint = isClose ? `did you mean "${word}"?` : `the nearest known one is "${word}"`;
    const isEvident = isClose && protective[word] === typeof member.raw && !ordinary.includes(key);
    if (isEvident && Reflect.get(given, word) === undefined)
      throw member.error(`unknown option; ${hint}`);
    warnOnce(`${caller}: ${member.error(`this unknown option is ignored; ${hint}`).message}`);
  }
  return given;
}

/** Refuses an argument that lacks a member which the expected object always has. */
export function requireMember(
  name: string,
  given: unknown,
  member: string,
  expected: string,
): void {
  if (!(member in Object(given))) throw new JsonValue(given, [name]).wrong(expected);
}
