/** Removes the down sections from migrations that have both directions in one file. */
import { editLines, searchable } from './lines.ts';

/** The lines with which a tool begins each section. Without `up`, the file begins with that section. */
const MARKERS: readonly { readonly up?: RegExp; readonly down: RegExp }[] = [
  // dbmate
  { up: /^\s*--\s*migrate:up\b/, down: /^\s*--\s*migrate:down\b/ },
  // goose and sql-migrate
  { up: /^\s*--\s*\+(goose|migrate)\s+up\b/i, down: /^\s*--\s*\+(goose|migrate)\s+down\b/i },
  // node-pg-migrate
  { up: /^\s*--[\s-]*up\s+migration/i, down: /^\s*--[\s-]*down\s+migration/i },
  // Atlas
  { up: /^-- migration\.sql --/, down: /^-- (down|checks\S*)\.sql --/ },
  // Play
  { up: /^(#|--).*!Ups/, down: /^(#|--).*!Downs/ },
  // tern
  { down: /^---- create above \/ drop below ----/ },
  // MyBatis
  { down: /^--\s*\/\/\s*@UNDO/ },
  // Several small tools, and people
  { up: /^--\s*up\s*$/i, down: /^--\s*down\s*$/i },
];

/** Empties the lines of down sections. */
export function withoutDownSections(script: Uint8Array): Uint8Array {
  const comments = searchable(script).match(/^[ \t]*(--|#).*/gm) ?? [];
  const has = (marker: RegExp): boolean => comments.some((line) => marker.test(line));
  const markers = MARKERS.find(({ up, down }) => has(up ?? down));
  if (markers === undefined) return script;
  let isDown = false;
  return editLines(script, (line) => {
    const isUp = markers.up?.test(line) === true;
    isDown = !isUp && (isDown || markers.down.test(line));
    return isDown || isUp ? '' : line;
  });
}
