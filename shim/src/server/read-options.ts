/** Validates options, since JavaScript callers have no compiler to do it. */
import { ServerSlot } from '../index.ts';
import { callback, unchecked } from '../lenient-options.ts';
import {
  boolean,
  dictionary,
  integer,
  JsonValue,
  list,
  object,
  optional,
  string,
  type Reader,
} from '../json.ts';
import { startFields } from '../common/start-options.ts';
import { spawnKeys, type ServerOptions } from './options.ts';
import type { Kind } from './recipe.ts';

/** Returns a reader of an integer in a range. */
export function between(lowest: number, highest: number): Reader<number> {
  return (value) => {
    const number = integer(value);
    if (number < lowest || number > highest) throw value.wrong(`${lowest} to ${highest}`);
    return number;
  };
}

/** Reads the value of a setting in a configuration file. */
export const scalar: Reader<unknown> = (value) => {
  if (['string', 'number', 'boolean'].includes(typeof value.raw)) return value.raw;
  throw value.wrong('a string, a number or a boolean');
};

/** Reads the contents of a file. */
export const textOrBytes: Reader<unknown> = (value) => {
  if (typeof value.raw === 'string' || ArrayBuffer.isView(value.raw)) return value.raw;
  throw value.wrong('a string or a Uint8Array');
};

/** Reads the contents of files by path. */
export const files = dictionary(textOrBytes);

function asForSpawn(key: 'env' | 'mounts'): Reader<unknown> {
  return ({ raw }) => ServerSlot.readOptions({ program: '', [key]: raw });
}

const commonFields = {
  ...Object.fromEntries(spawnKeys.map((key) => [key, unchecked])),
  // They are merged with the package's before `spawn` sees them, which would hide a mistake.
  env: asForSpawn('env'),
  mounts: asForSpawn('mounts'),
  from: unchecked,
  port: optional(between(1, 65535)),
  publish: optional((value) =>
    value.raw === false ? boolean(value) : object({ host: unchecked, hostPort: unchecked })(value),
  ),
  args: optional(list(string)),
  files: optional(files),
  log: optional(callback),
  timeoutMs: optional(between(1, 2 ** 31 - 1)),
};

/** The readers of `shared` and `signal`, unless the package has an option of that name, as one of 0.2.0 may. */
export function startFieldsOf({
  options,
}: Pick<Kind<ServerOptions>, 'options'>): Partial<typeof startFields> {
  return Object.fromEntries(Object.entries(startFields).filter(([key]) => !(key in options)));
}

/**
 * Checks options without starting a server or reading a snapshot.
 *
 * @throws TypeError that names an invalid or unknown option.
 */
export function validateOptions<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: object,
): void {
  const own = Object.entries<Reader<unknown>>(kind.options).map(
    // A snapshot supplies the options that are required.
    ([key, read]) => [key, 'from' in options ? optional(read) : read] as const,
  );
  object({ ...Object.fromEntries(own), ...commonFields, ...startFieldsOf(kind) })(
    new JsonValue(options, ['options']),
  );
  // cast: as in `checkOptions`.
  kind.check?.(options as Options);
}

/**
 * Returns the same options, with their type.
 *
 * @throws TypeError that names an invalid or unknown option.
 */
export function checkOptions<Options extends ServerOptions>(
  options: object,
  kind: Kind<Options>,
): Options {
  object({ ...kind.options, ...commonFields, ...startFieldsOf(kind) })(
    new JsonValue(options, ['options']),
  );
  // cast: each member has just been checked, or will be by `spawn`.
  return options as Options;
}
