/** Checks that a plain dump of pg_dump or pg_dumpall has its end. */
import { cutDumpError, warnOfOpenDump } from '../shared/cut-dumps.ts';
import { LF, searchable, SEARCHED_BYTES } from '../shared/lines.ts';
import type { Script } from '../shared/places.ts';
import { outlineOf, type Outline } from './psql-commands.ts';

const TITLE = '-- PostgreSQL database ';

/** The first and the last comment of a dump. That of a cluster contains one for each database. */
const MARK = /^-- PostgreSQL database (?:cluster )?dump(?= complete$|$)/;

const CLOSING_BLOCK =
  /\n--\r?\n(-- PostgreSQL database (?:cluster )?dump) complete\r?\n--\s*(\n\\unrestrict \w+\s*)?$/;

/** More than the closing block takes. */
const END_BYTES = 4096;

/**
 * Warns of a dump that only lacks its closing comment. Other SQL may precede or follow a dump.
 *
 * @throws Error if a dump ends inside a statement or the data of `COPY`.
 */
export function checkDumpEnd(script: Script, name: string): void {
  const { bytes } = script;
  const end = searchable(bytes.subarray(-END_BYTES));
  const warn = (opening: string): void => warnOfOpenDump(script, `${opening} complete`);
  const lastLine = bytes.length < END_BYTES ? /^--\r?\n(-- P.*)$/.exec(end)?.[1] : undefined;
  if (lastLine && ['dump', 'cluster dump'].some((each) => (TITLE + each).startsWith(lastLine)))
    warn(`${TITLE}dump`);
  const open = new Set<string>();
  let abandoned: string | undefined;
  let unfinished: Outline['unfinished'];
  for (const outline of outlinesOf(bytes)) {
    ({ unfinished } = outline);
    for (const comment of outline.comments) {
      const [opening] = MARK.exec(comment) ?? [];
      if (opening === undefined) continue;
      if (opening !== comment) open.delete(opening);
      else if (open.has(opening)) abandoned = opening;
      else open.add(opening);
    }
  }
  // The outline can misread an edited dump, for example one without standard_conforming_strings.
  const closed = CLOSING_BLOCK.exec(end)?.[1];
  if (closed !== undefined) for (const each of [closed, `${TITLE}dump`]) open.delete(each);
  const [outermost] = open;
  if (outermost !== undefined && unfinished !== undefined && closed === undefined)
    throw cutDumpError(name, unfinished);
  const lacking = outermost ?? abandoned;
  if (lacking !== undefined) warn(lacking);
}

/** Outlines a dump in pieces of whole lines, since it may not fit into a string. Yields nothing for other SQL. */
function* outlinesOf(bytes: Uint8Array): Generator<Outline> {
  for (let start = 0, pending = ''; start < bytes.length;) {
    let piece = bytes.subarray(start, start + SEARCHED_BYTES);
    if (start + piece.length < bytes.length)
      piece = piece.subarray(0, piece.lastIndexOf(LF) + 1 || piece.length);
    const text = searchable(piece);
    if (start === 0 && !text.includes(TITLE)) return;
    const outline = outlineOf(pending + text, TITLE);
    yield outline;
    ({ pending } = outline);
    start += piece.length;
  }
}
