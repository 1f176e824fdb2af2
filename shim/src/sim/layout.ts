/** Fits the sections of a report into two screens. */
import { foldLibraryFrames } from './library-frames.ts';

/** The longest line, in characters. */
export const REPORT_WIDTH = 160;

/** This leaves room for the commands and the summary that follow. */
const HEIGHT = 68;

const HINT = 'This report is abridged; add --full-report, or use formatReport with { full: true }.';

/** A part of a report. Lines that are indented further belong to the one before them. */
export interface Section {
  readonly text: string;
  /** Its share of the lines. One with less than 1 can be left out. */
  readonly weight: number;
  /** The part of its lines to keep from the beginning. The others are its last ones. */
  readonly head: number;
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
  const whole = sections.map(({ text }) => text.split('\n'));
  const narrow = whole.map((lines) => foldLibraryFrames(lines).map(shortened));
  let isAbridged = narrow.join() !== whole.join();
  for (let unit = 4 * HEIGHT; ; unit *= 0.9) {
    const texts = sections.flatMap(({ weight, head }, index) => {
      const lines = narrow[index] ?? [];
      const room = Math.floor(unit * weight);
      const kept = room < 3 && weight < 1 ? [] : clipped(lines, Math.max(3, room), head);
      isAbridged ||= kept !== lines;
      return kept.length > 0 ? kept.flatMap(wrap).join('\n') : [];
    });
    const text = [...texts, ...(isAbridged ? [HINT] : [])].join('\n\n');
    if (text.split('\n').length <= HEIGHT || unit < 0.5) return text;
  }
}

const depthOf = (line: string): number => line.length - line.trimStart().length;

/** Cuts a frame to one line, and other text to three. */
function shortened(line: string): string {
  if (line.length <= REPORT_WIDTH) return line;
  const [, name, place] = /^( +at .*) \((.*)\)$/.exec(line) ?? [];
  if (name === undefined || place === undefined) return withoutMiddle(line, 2.5 * REPORT_WIDTH);
  const end = ` (${place.length > REPORT_WIDTH / 2 ? `…${place.slice(-REPORT_WIDTH / 2)}` : place})`;
  return withoutMiddle(name, REPORT_WIDTH - end.length) + end;
}

function withoutMiddle(text: string, most: number): string {
  if (text.length <= most) return text;
  const half = Math.floor((most - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(-half)}`.toWellFormed();
}

/** Shortens the details below a list's items first, and then leaves out lines in the middle. */
function clipped(lines: string[], room: number, head: number): string[] {
  if (lines.length <= room) return lines;
  const depth = depthOf(lines[1] ?? '');
  const items: string[][] = [];
  for (const line of lines) {
    // The times in a list of faults are aligned on the right.
    if (items.length > 1 && depthOf(line) > depth + 8) items.at(-1)?.push(line);
    else items.push([line]);
  }
  let kept = lines;
  for (let most = room; most >= 3 && kept.length > room; most = Math.floor(most * 0.8))
    kept = items.flatMap((item) => withoutLines(item, most, 1));
  return withoutLines(kept, room, head);
}

function withoutLines(lines: string[], room: number, head: number): string[] {
  if (lines.length <= room) return lines;
  const first = 1 + Math.round((room - 2) * head);
  const count = lines.length - room + 1;
  const indent = ' '.repeat(depthOf(lines[first] ?? ''));
  return lines.toSpliced(first, count, `${indent}… ${count} more lines`);
}
