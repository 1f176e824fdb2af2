/** Checks that a plain dump of pg_dump or pg_dumpall has its end. */
import { cutDumpError, warnOfOpenDump } from '../shared/cut-dumps.ts';
import { searchable, SEARCHED_BYTES } from '../shared/lines.ts';
import type { Script } from '../shared/places.ts';
import { outlineOf } from './psql-commands.ts';

const TITLE = '-- PostgreSQL database ';

/** The first and the last comment of a dump. That of a cluster contains one for each database. */
const MARK = /^-- PostgreSQL database (?:cluster )?dump(?= complete$|$)/;

/**
 * Warns of a dump that only lacks its closing comment. Other SQL may precede or follow a dump.
 *
 * @throws Error if a dump ends inside a statement or the data of `COPY`.
 */
export function checkDumpEnd(script: Script, name: string): void {
  const { bytes } = script;
  const text = searchable(bytes);
  const warn = (opening: string): void => warnOfOpenDump(script, `${opening} complete`);
  const lastLine = /^--\r?\n(-- P.*)$/.exec(text)?.[1];
  if (lastLine && ['dump', 'cluster dump'].some((end) => (TITLE + end).startsWith(lastLine)))
    warn(`${TITLE}dump`);
  if (!text.includes(TITLE)) return;
  const { comments, unfinished } = outlineOf(text, TITLE);
  const open = new Set<string>();
  let abandoned: string | undefined;
  for (const comment of comments) {
    const [opening] = MARK.exec(comment) ?? [];
    if (opening === undefined) continue;
    if (opening !== comment) open.delete(opening);
    else if (open.has(opening)) abandoned = opening;
    else open.add(opening);
  }
  const [outermost] = open;
  if (bytes.length > SEARCHED_BYTES) {
    // The text lacks the end, so only the closing comment can be looked for.
    const end = searchable(
      bytes.subarray(Math.max(SEARCHED_BYTES - 100, bytes.length - SEARCHED_BYTES)),
    );
    if (outermost !== undefined && !end.includes(`${outermost} complete`)) warn(outermost);
    return;
  }
  if (outermost !== undefined && unfinished !== undefined) throw cutDumpError(name, unfinished);
  const lacking = outermost ?? abandoned;
  if (lacking !== undefined) warn(lacking);
}
