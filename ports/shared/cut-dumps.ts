/** What `init` says of a plain dump that lacks its end. The servers' own clients load one without a word. */
import type { Script } from './places.ts';
import { warnOnce } from './warnings.ts';

/** @param inside - What is unfinished, such as `a statement`. */
export const cutDumpError = (name: string, inside: string): Error =>
  new Error(
    `${name} is a dump that ends inside ${inside}, so it is incomplete; copy or make the dump again`,
  );

/** The rest may be missing, or someone may have edited the dump. */
export function warnOfOpenDump({ place, bytes }: Script, closing: string): void {
  warnOnce(
    `${place.name} (${bytes.length} bytes) is a dump without its closing line "${closing}", so it may be incomplete; copy or make the dump again, or add that line`,
  );
}

/** For a script that only resembles a dump, and may as well lack its last semicolon. */
export function warnOfOpenStatement({ place, bytes }: Script): void {
  warnOnce(
    `${place.name} (${bytes.length} bytes) looks like a dump that ends inside a statement, so it may be incomplete; copy or make the dump again, or add the last semicolon`,
  );
}
