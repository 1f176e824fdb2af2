/** Applies a tool's directives to one migration. All lines keep their numbers. */
import { binary } from 'backtab/server';
import { editLines, LF, searchable } from './lines.ts';
import { FolderError, RUN_THE_TOOL, type Listing } from './listing.ts';
import { isOnlyUp } from './migrations.ts';
import { withoutDownSections } from './sections.ts';
import { hasUnmarkedBody } from './statements.ts';
import type { Tool } from './tools.ts';

/** The transaction that a migration tool would begin. */
export interface Transaction {
  readonly tool: string;
  readonly scope: NonNullable<Tool['transaction']>;
  readonly needsNoDirective: Tool['needsNoDirective'];
}

/** A migration, or as much of it as has its own transaction. */
export interface Part {
  readonly bytes: Uint8Array;
  readonly transaction?: Transaction | undefined;
  /** The tool that sends it as one query, although a directive turns the transaction off. */
  readonly unsplitBy?: string | undefined;
}

/** The directives of Liquibase and Atlas that end statements with something other than a semicolon. */
const OWN_DELIMITER =
  /(?<=^[ \t]*--[ \t]*)atlas:delimiter(?![ \t]+;\s*$)|endDelimiter(?<=^[ \t]*--\s*changeset\b.*)(?=:(?!"?;"?(\s|$)))/im;

const isSql = (line: string): boolean => !/^\s*(--|$)/.test(line);

/** @param tool - The tool that runs this file, if any does. */
export async function partsOf(
  folder: Listing,
  path: string,
  script: Uint8Array,
  tool: Tool | undefined,
): Promise<Part[]> {
  const up = (bytes: Uint8Array): Uint8Array =>
    isOnlyUp(path) || (tool && !tool.hasDownSections) ? bytes : withoutDownSections(bytes);
  const text = await folder.text(path);
  const [delimiter] = OWN_DELIMITER.exec(text) ?? [];
  if (delimiter !== undefined)
    folder.warn(`has ${path}, whose ${delimiter} init ignores; ${RUN_THE_TOOL}`);
  if (tool === undefined) return [{ bytes: up(script) }];
  const { name, transaction: scope, needsNoDirective } = tool;
  const file = tool.settings?.(path) ?? '';
  const settings = folder.paths.includes(file)
    ? (await folder.text(file)).replaceAll(/^\s+/gm, '')
    : '';
  const [refused] = tool.refused?.exec(tool.settings ? settings : text) ?? [];
  if (refused !== undefined)
    throw new FolderError(`has ${path}, whose ${refused} only ${name} can apply; ${RUN_THE_TOOL}`);
  const [ignored] = tool.ignored?.exec(tool.settings ? settings : text) ?? [];
  if (ignored !== undefined)
    folder.warn(`has ${path}, whose ${ignored} init ignores; if it matters, ${RUN_THE_TOOL}`);
  const [doubtful] = tool.doubtful?.[0].exec(text) ?? [];
  if (doubtful !== undefined) folder.warn(`has ${doubtful} in ${path}, ${tool.doubtful?.[1]}`);
  if (tool.strictStart && hasSqlBefore(text, tool.strictStart))
    folder.warn(`has SQL before the up section of ${path}, which ${name} refuses; move it`);
  if (!tool.hasDownSections && hasDownSql(script))
    folder.warn(`has a down section in ${path}, which ${name} and init run; remove it`);
  if (tool.cutsAtSemicolons && hasUnmarkedBody(searchable(up(script)), folder.server))
    folder.warn(
      `has a statement in ${path} that ${name} would cut at a semicolon and fail at, unlike init; enclose it in StatementBegin and StatementEnd, and ${RUN_THE_TOOL}`,
    );

  const transaction = scope && { tool: name, scope, needsNoDirective };
  if (tool.header?.test(text) === false) return [{ bytes: script, transaction }];
  const started = fromStart(script, tool, (start) =>
    folder.warn(`has SQL before ${start} of ${path}, which ${name} and init skip; move it`),
  );
  return split(started, tool).map((part) => {
    const isOff = tool.noTransaction?.test(tool.settings ? settings : searchable(part));
    const bytes = withIncludes(withSemicolons(up(part), tool), path, tool);
    return isOff === true
      ? { bytes, unsplitBy: tool.sendsOneQuery && name }
      : { bytes, transaction };
  });
}

const sqlOf = (text: string): string => text.replaceAll(/(--|#).*|\/\*[^]*?\*\/|\s+/g, '');

const linesOf = (text: string): string[] => text.split(/[\r\n]+/);

/** Without such a line, all of the text counts. */
function hasSqlBefore(text: string, start: RegExp): boolean {
  const lines = linesOf(text);
  const first = lines.findIndex((line) => start.test(line));
  return sqlOf(lines.slice(0, first < 0 ? undefined : first).join('\n')) !== '';
}

function hasDownSql(script: Uint8Array): boolean {
  const up = withoutDownSections(script);
  return up !== script && sqlOf(searchable(up)).length < sqlOf(searchable(script)).length;
}

function fromStart(
  script: Uint8Array,
  { start, header }: Tool,
  onSkipped: (start: string) => void,
): Uint8Array {
  if (start === undefined) return script;
  const text = searchable(script);
  if (header === undefined && !linesOf(text).some((line) => start.test(line))) return script;
  if (hasSqlBefore(text, start)) onSkipped(header ? 'the first changeset' : 'the up section');
  let hasStarted = false;
  return editLines(script, (line) => {
    hasStarted ||= start.test(line);
    return hasStarted ? line : '';
  });
}

function split(script: Uint8Array, { part }: Tool): Uint8Array[] {
  if (part === undefined) return [script];
  const starts: { line: number; offset: number }[] = [];
  let offset = 0;
  for (const [line, text] of searchable(script).split('\n').entries()) {
    if (part.test(text)) starts.push({ line, offset });
    offset = script.indexOf(LF, offset) + 1;
  }
  starts[0] = { line: 0, offset: 0 };
  return starts.map((start, index) =>
    binary.concatenate([
      new Uint8Array(start.line).fill(LF),
      script.subarray(start.offset, starts[index + 1]?.offset),
    ]),
  );
}

/** Adds only those that are missing, since an empty statement costs a round trip. */
function withSemicolons(script: Uint8Array, { statementEnd }: Tool): Uint8Array {
  if (statementEnd === undefined) return script;
  let isEnded = true;
  return editLines(script, (line) => {
    const pieces = line.split(statementEnd);
    const [first = '', ...others] = pieces;
    if (isSql(first)) isEnded = /;\s*$/.test(first);
    if (others.length === 0 || (isEnded && !others.some(isSql))) return line;
    isEnded = false;
    return pieces.join(';');
  });
}

function withIncludes(script: Uint8Array, path: string, { include }: Tool): Uint8Array {
  if (include === undefined) return script;
  const command = `\\ir ${path.includes('/') ? '../' : ''}fixtures/`;
  return editLines(script, (line) => line.replace(include, command));
}
