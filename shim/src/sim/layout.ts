/** Fits the sections of a report into two screens. */
import { foldLibraryFrames } from './library-frames.ts';
import type { Ranking } from './line-ranks.ts';

/** The longest line, in characters. */
export const REPORT_WIDTH = 160;

/** This leaves room for the commands and the summary that follow. */
const HEIGHT = 68;

const HINT = 'This report is abridged; add --full-report, or use formatReport with { full: true }.';

/** A part of a report. */
export interface Section {
  readonly text: string;
  /** Its share of the lines. One with less than 1 can be left out. */
  readonly weight: number;
  readonly rank: Ranking;
}

/** Breaks a line between clauses or words, and indents its continuations. */
export function wrap(line: string): string[] {
  if (line.length <= REPORT_WIDTH) return [line];
  const indent = ' '.repeat(Math.min(depthOf(line), REPORT_WIDTH / 4));
  const room = REPORT_WIDTH - indent.length - 2;
  const lines: string[] = [];
  for (let rest = line.trim(); rest !== '';) {
    const clause = /^.{40,}[;:.](?= )/.exec(rest.slice(0, room))?.[0].length;
    const space = rest.length <= room ? room : (clause ?? rest.lastIndexOf(' ', room));
    const end = space > 0 ? space : room - Number(!rest.slice(0, room).isWellFormed());
    lines.push(`${indent}${lines.length > 0 ? '  ' : ''}${rest.slice(0, end)}`);
    rest = rest.slice(end).trimStart();
  }
  return lines;
}

/** Joins the sections, and says so if anything had to go. */
export function fit(sections: readonly Section[]): string {
  const parts = sections.map(({ text, weight, rank }) => {
    const lines = foldLibraryFrames(text.split('\n')).map(shortened);
    const order = [...rank(lines).entries()].sort(([, a], [, b]) => a - b);
    return { text, weight, lines, order };
  });
  let isAbridged = parts.some(({ text, lines }) => lines.join('\n') !== text);
  for (let unit = 10 * HEIGHT; ; unit *= 0.95) {
    const texts = parts.flatMap(({ weight, lines, order }) => {
      const room = Math.floor(unit * weight);
      const kept = clipped(lines, order, room);
      isAbridged ||= lines.length > room;
      const isDropped = weight < 1 && kept.length > room;
      return isDropped ? [] : kept.flatMap(wrap).join('\n');
    });
    const text = [...texts, ...(isAbridged ? [HINT] : [])].join('\n\n');
    if (text.split('\n').length <= HEIGHT || unit < 0.5) return text;
  }
}

const depthOf = (line: string): number => line.length - line.trimStart().length;

/** Cuts a frame to one line, and other text to three. */
function shortened(line: string): string {
  if (line.length <= REPORT_WIDTH) return line;
  const [, qualified, place] =
    /^( +at .*) (\(.*\))$/.exec(line) ?? /^( +#\d+ .*) (\S+)$/.exec(line) ?? [];
  // Go's names begin with the import path.
  const name = qualified?.replace(/(?<=^ +at )[\w./-]+\/(?=\w)/, '');
  if (name === undefined || place === undefined) return withoutMiddle(line, 2.5 * REPORT_WIDTH);
  // The directories matter less than the name.
  const room = Math.max(REPORT_WIDTH / 4, REPORT_WIDTH - name.length - 3);
  const end = ` ${place.length > room + 2 ? `${place.charAt(0)}…${place.slice(-room)}` : place}`;
  return withoutMiddle(name, REPORT_WIDTH - end.length) + end;
}

function withoutMiddle(text: string, most: number): string {
  if (text.length <= most) return text;
  const half = Math.floor((most - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(-half)}`.toWellFormed();
}

/** Keeps lines in the order of their ranks, and a count for each gap. */
function clipped(
  lines: readonly string[],
  order: readonly (readonly [index: number, rank: number])[],
  room: number,
): readonly string[] {
  if (lines.length <= room) return lines;
  const kept = new Set([-1, lines.length]);
  let height = 1;
  for (const [index, rank] of order) {
    // A line splits its gap, shortens it or closes it.
    height += Number(!kept.has(index - 1)) + Number(!kept.has(index + 1));
    if (height > room && rank > 0) break;
    kept.add(index);
  }
  const indexes = [...kept].sort((a, b) => a - b);
  return indexes.slice(1).flatMap((index, at) => {
    const first = (indexes[at] ?? 0) + 1;
    if (index - first < 2) return lines.slice(first, index + 1);
    const indent = ' '.repeat(depthOf(lines[first] ?? ''));
    return [`${indent}… ${index - first} more lines`, ...lines.slice(index, index + 1)];
  });
}
