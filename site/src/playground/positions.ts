/** Finds the positions in a project's files that the compiler's messages and stack traces name. */
import { SOURCES } from './project.ts';

/** Lines and columns count from 1, and columns count bytes of UTF-8. Column 0 stands for the whole line. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** A message that belongs at a position. */
export interface Mark extends Position {
  readonly severity: 'error' | 'warning';
  readonly message: string;
}

const position = new RegExp(`${SOURCES}([\\w.-]{1,70}):(\\d{1,9})(?::(\\d{1,9}))?`, 'g');

/** Splits a text into the positions in it and what is between them. */
export function splitAtPositions(text: string): (string | Position)[] {
  const parts: (string | Position)[] = [];
  let end = 0;
  for (const match of text.matchAll(position)) {
    const [whole, file = '', line, column = '0'] = match;
    parts.push(text.slice(end, match.index), { file, line: Number(line), column: Number(column) });
    end = match.index + whole.length;
  }
  return [...parts, text.slice(end)];
}

function firstPosition(text: string): Position | undefined {
  return splitAtPositions(text).find((each) => typeof each !== 'string');
}

/**
 * The errors and warnings in clang's output. One inside a library's header belongs where its first note in
 * the project points, which is usually the line that instantiates the template.
 */
export function marksOfCompiler(messages: string): Mark[] {
  const marks: Mark[] = [];
  let unplaced: Pick<Mark, 'severity' | 'message'> | undefined;
  const diagnostics = messages.matchAll(/^(\S+) (?:fatal )?(error|warning|note): (.*)/gm);
  for (const [, place = '', severity, message = ''] of diagnostics) {
    if (severity === 'error' || severity === 'warning') unplaced = { severity, message };
    const found = firstPosition(place);
    if (found === undefined || unplaced === undefined) continue;
    marks.push({ ...found, ...unplaced });
    unplaced = undefined;
  }
  return marks;
}

/** The innermost frame of a trap that is in the project; undefined if there is none. */
export function markOfTrap(node: string, message: string): Mark | undefined {
  const [reason = ''] = message.split('\n', 1);
  const found = firstPosition(message);
  return found && { ...found, severity: 'error', message: `${node} crashed here: ${reason}` };
}

/** The first position in each paragraph of the simulator's report, such as the failure's, and one for each stall. */
export function marksOfReport(report: string): Mark[] {
  return report.split(/\n\n|\n(?= +[\d.]+ s )/).flatMap((section) => {
    const [heading = ''] = section.split('\n', 1);
    const found = firstPosition(section);
    if (found === undefined) return [];
    const isCause = heading.startsWith(' ');
    return { ...found, severity: isCause ? 'warning' : 'error', message: heading.trim() };
  });
}

/** The index in `line` of the character at a column of a {@link Position}. */
export function indexOfColumn(line: string, column: number): number {
  return new TextEncoder().encodeInto(line, new Uint8Array(Math.min(column - 1, 3 * line.length)))
    .read;
}
