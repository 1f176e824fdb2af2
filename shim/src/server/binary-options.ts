/** Lets a server's options have bytes in any form. */
import { isForeign } from '../common/package-name.ts';
import { JsonValue } from '../json.ts';
import { withPlainBytes, withViews } from './plain-bytes.ts';

/** The common options that take bytes. Another's package may mean something else by them in its own. */
const commonKeys = ['files', 'stdin', 'from'];

/** `init` reads a Blob by itself, and only if the data directory is new. */
const keepsBlob = ([key, ...below]: readonly string[]): boolean =>
  key === 'init' && below.every((index) => /^\d+$/.test(index));

/** The options that may have bytes. */
function binaryPart(name: string, options: object): object {
  const members = new JsonValue(options, ['options'])
    .entries()
    .filter(([key]) => commonKeys.includes(key) || !isForeign(name));
  return Object.fromEntries(members.map(([key, { raw }]) => [key, raw]));
}

/** Calls `use` with the options, in which all bytes are Uint8Arrays. */
export async function withPlainOptions<Options extends object, Result>(
  name: string,
  options: Options,
  use: (options: Options) => Promise<Result>,
): Promise<Result> {
  const part = binaryPart(name, options);
  const merge = (plain: object): Options => (plain === part ? options : { ...options, ...plain });
  return await withPlainBytes(part, (plain) => use(merge(plain)), keepsBlob);
}

/** The options for a check that cannot wait, with empty bytes in place of each Blob. */
export function optionsToValidate(name: string, options: object): object {
  const part = binaryPart(name, options);
  const plain = withViews(part, () => new Uint8Array());
  return plain === part ? options : { ...options, ...plain };
}
