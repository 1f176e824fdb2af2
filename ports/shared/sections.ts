/** Removes the down sections from migrations that have both directions in one file. */
import { editLines, searchable } from './lines.ts';

/** The lines with which a tool begins each section. A file begins with its up section. */
interface Markers {
  readonly up?: RegExp;
  readonly down: RegExp;
  /** Whether a line that matches `down` may be a mere remark, in a file that has none for `up`. */
  readonly isProse?: true;
}

export const NODE_PG_MIGRATE_UP = /^\s*--[\s-]*up\s+migration/i;
export const TERN_DOWN = /^---- create above \/ drop below ----/m;

const MARKERS: readonly Markers[] = [
  // dbmate
  { up: /^\s*--\s*migrate:up\b/, down: /^\s*--\s*migrate:down\b/ },
  // goose and sql-migrate
  { up: /^\s*--\s*\+(goose|migrate)\s+up\b/i, down: /^\s*--\s*\+(goose|migrate)\s+down\b/i },
  // node-pg-migrate
  { up: NODE_PG_MIGRATE_UP, down: /^\s*--[\s-]*down\s+migration/i, isProse: true },
  // Atlas
  { up: /^-- migration\.sql --/, down: /^-- (down|checks\S*)\.sql --/, isProse: true },
  // Play
  { up: /^(#|--).*!Ups/, down: /^(#|--).*!Downs/ },
  // tern
  { down: TERN_DOWN },
  // MyBatis
  { down: /^--\s*\/\/\s*@UNDO/ },
  // Several small tools, and people
  { up: /^--\s*up\s*$/i, down: /^--\s*down\s*$/i, isProse: true },
];

/** Empties the lines of down sections. */
export function withoutDownSections(script: Uint8Array): Uint8Array {
  const comments = searchable(script).match(/^[ \t]*(--|#).*/gm) ?? [];
  const has = (marker: RegExp): boolean => comments.some((line) => marker.test(line));
  const markers =
    MARKERS.find(({ down, isProse }) => isProse !== true && has(down)) ??
    MARKERS.find(({ up }) => up !== undefined && has(up));
  if (markers === undefined) return script;
  let isDown = false;
  return editLines(script, (line) => {
    const isUp = markers.up?.test(line) === true;
    isDown = !isUp && (isDown || markers.down.test(line));
    return isDown || isUp ? '' : line;
  });
}
