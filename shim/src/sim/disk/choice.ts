import type { JsonValue } from '../../json.ts';

/**
 * The rules for what a power loss can take: `strict` keeps only what every local file system guarantees, and
 * `ext4` what ext4 keeps with `data=ordered`. `ext4:N` selects another outcome of the same power losses.
 */
export type SimFileSystem = 'strict' | 'ext4' | `ext4:${number}`;

/** The values of {@link SimFileSystem}, for a message. */
export const FILE_SYSTEMS = 'strict, ext4, or ext4:N with the number of an outcome';

/** Whether a value names a file system. */
export function isFileSystem(value: unknown): value is SimFileSystem {
  return typeof value === 'string' && /^(strict|ext4(:\d{1,9})?)$/.test(value);
}

/** Reads the option `fileSystem`. */
export function readFileSystem(value: JsonValue): SimFileSystem {
  const { raw = 'strict' } = value;
  if (isFileSystem(raw)) return raw;
  throw value.wrong(FILE_SYSTEMS);
}

/** The N of `ext4:N`, or else 0. */
export function outcomeOf(fileSystem: SimFileSystem): number {
  return Number(fileSystem.split(':')[1] ?? 0);
}
