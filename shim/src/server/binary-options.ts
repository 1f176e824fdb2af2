/** Lets a server's options have bytes in any form, although recipes know only Uint8Array. */
import { isBinary, isBlob, plainBytes, viewOf } from '../bytes.ts';
import { isForeign } from '../common/package-name.ts';

/** The common options that take bytes. Another's package may mean something else by them in its own. */
const commonKeys = ['files', 'stdin', 'from'];

const isContainer = (value: unknown): value is object =>
  Array.isArray(value) ||
  (typeof value === 'object' &&
    value !== null &&
    Object.getPrototypeOf(value) === Object.prototype);

/** `init` reads a Blob by itself, and only if the data directory is new. */
const needsChange = (value: unknown, keepsBlob: boolean): boolean =>
  isBinary(value) && (isBlob(value) ? !keepsBlob : viewOf(value) !== value);

/** The options, an array of folders and a folder. */
const DEEPEST = 3;

function hasOtherForms(value: unknown, keepsBlob: boolean, depth: number): boolean {
  if (depth >= DEEPEST || !isContainer(value)) return needsChange(value, keepsBlob);
  return Object.values(value).some((each) =>
    hasOtherForms(each, keepsBlob && Array.isArray(value), depth + 1),
  );
}

async function converted(value: unknown, keepsBlob: boolean, depth: number): Promise<unknown> {
  if (!hasOtherForms(value, keepsBlob, depth)) return value;
  if (!isContainer(value)) return await plainBytes(value);
  const isList = Array.isArray(value);
  const members = await Promise.all(
    Object.values(value).map((each) => converted(each, keepsBlob && isList, depth + 1)),
  );
  return isList
    ? members
    : Object.fromEntries(Object.keys(value).map((key, i) => [key, members[i]]));
}

/**
 * Calls `use` with the options, in which all bytes are Uint8Arrays. Usually nothing has to change, and then the
 * call is synchronous, so that starts keep their order.
 */
export function withPlainBytes<Options extends object, Result>(
  name: string,
  options: Options,
  use: (options: Options) => Promise<Result>,
): Promise<Result> {
  const changing = Object.entries({ ...(options as object) })
    .filter(([key]) => commonKeys.includes(key) || !isForeign(name))
    .filter(([key, value]) => hasOtherForms(value, key === 'init', 1));
  if (changing.length === 0) return use(options);
  const changes = changing.map(
    async ([key, value]) => [key, await converted(value, key === 'init', 1)] as const,
  );
  return Promise.all(changes).then((entries) =>
    use({ ...options, ...Object.fromEntries(entries) }),
  );
}
