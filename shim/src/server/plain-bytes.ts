/** Turns the bytes inside options and arguments into Uint8Arrays, the only form that recipes know. */
import { classOf, isBlob, loadBytes, viewOf } from '../bytes.ts';

/** What a Blob becomes. `path` leads to it from the outermost value. */
type BlobRule = (blob: Blob, path: readonly string[]) => Blob | Uint8Array;

/** The options, an array of folders and a folder. */
const DEEPEST = 3;

/** Returns the value itself if nothing in it has to change. */
export function withViews<Value>(value: Value, ofBlob: BlobRule, path: string[] = []): Value {
  // cast: these forms stand for one another.
  if (isBlob(value)) return ofBlob(value, path) as Value;
  const isList = Array.isArray(value);
  // cast: as above.
  if (!isList && classOf(value) !== 'Object') return (viewOf(value) ?? value) as Value;
  if (path.length >= DEEPEST) return value;
  const before = Object.entries<unknown>(Object(value) as Record<string, unknown>);
  const after = before.map(
    ([key, each]) => [key, withViews(each, ofBlob, [...path, key])] as const,
  );
  if (after.every(([, each], index) => Object.is(each, before[index]?.[1]))) return value;
  // cast: it has the same keys.
  return Object.assign(isList ? [] : {}, Object.fromEntries(after)) as Value;
}

/**
 * Calls `use` with the converted value. Without a Blob that call is synchronous, so that calls keep their order.
 *
 * @param keepsBlob - Whether the Blob at a path is left for `use` to read.
 */
export async function withPlainBytes<Value, Result>(
  value: Value,
  use: (value: Value) => Promise<Result>,
  keepsBlob: (path: readonly string[]) => boolean = () => false,
): Promise<Result> {
  const loaded = new Map<Blob, Uint8Array | undefined>();
  const convert = (): Value =>
    withViews(value, (blob, path) => {
      if (keepsBlob(path)) return blob;
      loaded.set(blob, loaded.get(blob));
      return loaded.get(blob) ?? blob;
    });
  const plain = convert();
  if (loaded.size === 0) return await use(plain);
  for (const blob of loaded.keys()) loaded.set(blob, await loadBytes(blob));
  return await use(convert());
}
