/** What the rules of a migration tool see of a folder. */

/** A folder that may be a tool's. Paths are relative to it. */
export interface Listing {
  /** Its own path, as far as that is known. */
  readonly path: string;
  /** The server's name in lower case. */
  readonly server: string;
  /** All files below it that are not hidden. */
  readonly paths: readonly string[];
  /** The scripts that would run without a tool's markers, in order. */
  readonly scripts: readonly string[];
  /** Resolves to an empty text if the file cannot be read. The path may lead out of the folder. */
  text(path: string): Promise<string>;
  /** @param problem - Continues a sentence about the folder. */
  warn(problem: string): void;
}

/** An error whose message continues a sentence about the folder. */
export class FolderError extends Error {}

/** The remedy for what only the tool can do. */
export const RUN_THE_TOOL =
  "run the tool with the option migrate of backtab/test, or against the server's url";

/** Markers are near the start of a file, and a dump can be huge. */
const MARKED_LENGTH = 2 ** 20;

/** The files that have a marker. */
export async function marked(
  folder: Listing,
  paths: readonly string[],
  marker: RegExp,
): Promise<string[]> {
  const found = [];
  for (const path of paths)
    if (marker.test((await folder.text(path)).slice(0, MARKED_LENGTH))) found.push(path);
  return found;
}

/** The path that a file had before it was compressed. */
export const uncompressed = (path: string): string => path.replace(/\.(gz|zst|xz|bz2)$/i, '');
