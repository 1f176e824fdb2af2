/** A failure as a link: `replay.html#failure=` and the packed text of its file. */
import { DAMAGED_LINK, packText, unpackText } from '../packed-text.ts';

const PREFIX = '#failure=';

/** Firefox takes URLs of up to 1 MiB. */
export const MAX_LINK_LENGTH = 1_000_000;

/** A file that is larger than this does not fit into a link. */
export const MAX_FILE_BYTES = 20_000_000;

export async function linkTo(file: string): Promise<string> {
  return new URL(`replay.html${PREFIX}${await packText(file)}`, location.href).href;
}

export const isFailureLink = (fragment: string): boolean => fragment.startsWith(PREFIX);

/**
 * Returns the text of the file in the fragment of such a link.
 *
 * @throws Error with a sentence for the visitor
 */
export async function fileInFragment(fragment: string): Promise<string> {
  return await unpackText(fragment.slice(PREFIX.length), MAX_FILE_BYTES).catch((cause: unknown) => {
    throw new Error(DAMAGED_LINK, { cause });
  });
}
