/** Finds the backslash commands and the code of a script, as psql's lexer would. */

/** A backslash command. */
export interface Command {
  readonly name: string;
  /** The text of its arguments. */
  readonly rest: string;
}

/** The start of a comment, a quoted text, data for COPY, or a command. */
const OPENING =
  /--|\/\*|["']|(?<![\w$])(?:e'|\$(?:[^\0-@[-^`{-\x7f][^\0-/:-@[-^`{-\x7f]*)?\$|copy\s[^;]{1,100000}?\sfrom\s+stdin\b)|\\[^;:]/gi;

/** A command ends with its line, or at a backslash outside quotes. `\copy` always has the whole line. */
const COMMAND =
  /\\(?:(copy)\b(.*)|([^\s\\]*)((?:'(?:\\.|[^'\\\n])*'|"[^"\n]*"|[^\\\n])*)(?:\\\\)?)/iy;

/** Yields the commands, also those in branches of `\if` that do not run. */
export function* commandsOf(script: string): Generator<Command> {
  if (!script.includes('\\')) return;
  const opening = new RegExp(OPENING);
  for (let match; (match = opening.exec(script)) !== null;) {
    if (!match[0].startsWith('\\')) {
      opening.lastIndex = endOf(match[0], script, opening.lastIndex);
      continue;
    }
    const { end, ...command } = commandAt(script, match.index);
    opening.lastIndex = end;
    yield command;
  }
}

/** The command at a backslash, and where it ends with its data. */
function commandAt(script: string, start: number): Command & { readonly end: number } {
  COMMAND.lastIndex = start;
  const [all = '\\', copy, line = '', name = 'copy', rest = line] = COMMAND.exec(script) ?? [];
  const end = start + all.length;
  const hasData = copy !== undefined && /\bfrom\s+stdin\b/i.test(line);
  return { name, rest, end: hasData ? endOf('copy', script, end) : end };
}

/** A script without comments and commands, with `_` for what is quoted, and with single spaces. */
export function codeOf(script: string): string {
  const opening = new RegExp(OPENING);
  let [code, at] = ['', 0];
  for (let match; (match = opening.exec(script)) !== null;) {
    const [found] = match;
    const command = found.startsWith('\\') ? commandAt(script, match.index) : undefined;
    const isCopy = command?.name === 'copy' || /^c/i.test(found);
    const replacement = /^[-/\\]/.test(found) ? ' ' : ' _ ';
    code += script.slice(at, match.index) + (isCopy ? 'copy;' : replacement);
    at = opening.lastIndex = command?.end ?? endOf(found, script, opening.lastIndex);
  }
  return (code + script.slice(at)).replaceAll(/\s+/g, ' ');
}

/** What tells whether a script is complete. */
export interface Outline {
  /** The comments that begin with the prefix. */
  readonly comments: string[];
  /** What the text ends inside. */
  readonly unfinished: 'a statement' | 'the data of a COPY' | undefined;
  /** Short SQL that ends inside the same, to precede the script's next line. */
  readonly pending: string;
}

/** pg_dump's `COPY`, whose quoted names may have semicolons. */
const DUMPED_COPY = /(?<![\w$])copy (?:"[^"]*"|[^;"]){1,100000}? from stdin;/;

export function outlineOf(text: string, prefix: string): Outline {
  // With this, only what is unfinished reaches the end.
  const script = `${text}\n `;
  const opening = new RegExp(`${DUMPED_COPY.source}|${OPENING.source}`, OPENING.flags);
  const comments: string[] = [];
  let isInStatement = false;
  for (let at = 0; ; at = opening.lastIndex) {
    const match = opening.exec(script);
    const code = script.slice(at, match?.index).trimEnd();
    if (code !== '') isInStatement = !code.endsWith(';');
    if (match === null)
      return isInStatement
        ? { comments, unfinished: 'a statement', pending: '_\n' }
        : { comments, unfinished: undefined, pending: '' };
    const [found] = match;
    const command = found.startsWith('\\') ? commandAt(script, match.index) : undefined;
    const end = (opening.lastIndex = command?.end ?? endOf(found, script, opening.lastIndex));
    const isCopy = command?.name === 'copy' || /^c/i.test(found);
    if (end === script.length)
      return isCopy
        ? { comments, unfinished: 'the data of a COPY', pending: 'COPY _ FROM stdin;\n' }
        : { comments, unfinished: 'a statement', pending: `${found}\n` };
    // A command without the end of its line may have lost a part of its argument.
    if (command !== undefined) isInStatement = end === text.length;
    else if (!/^[-/]/.test(found)) isInStatement = !isCopy;
    else if (script.startsWith(prefix, match.index))
      comments.push(script.slice(match.index, end).trimEnd());
  }
}

/** The end of what begins with `opening`, which is just before `from`. */
function endOf(opening: string, script: string, from: number): number {
  const search = (form: RegExp, isEnd: (found: string) => boolean): number => {
    form.lastIndex = from;
    for (let match; (match = form.exec(script)) !== null;)
      if (isEnd(match[0])) return form.lastIndex;
    return script.length;
  };
  let depth = 1;
  if (opening === '/*')
    return search(/\/\*|\*\//g, (found) => (depth += found === '/*' ? 1 : -1) === 0);
  if (/^e/i.test(opening)) return search(/\\.|''?/gs, (found) => found === "'");
  if (/^c/i.test(opening)) return search(/^\\\.$/gm, () => true);
  if (opening === '--') return search(/[\r\n]/g, () => true);
  const at = script.indexOf(opening, from);
  return at < 0 ? script.length : at + opening.length;
}

/** The arguments of a command other than `\copy`, with the values of the variables that are known. */
export function argumentsOf({ rest }: Command, variables: ReadonlyMap<string, string>): string[] {
  return (rest.match(/(?:'(?:\\.|[^'\\])*'|\S)+/g) ?? []).map((word) =>
    word.replaceAll(
      /'((?:''|\\.|[^'\\])*)'|:(\w+)/g,
      (all, quoted: string | undefined, name: string) =>
        quoted?.replaceAll(/['\\](.)/g, '$1') ?? variables.get(name) ?? all,
    ),
  );
}

/** The file that a `\copy` reads, if it reads one. */
export function copiedFile({ rest }: Command): string | undefined {
  const [, quoted, bare] =
    /^(?:"[^"]*"|[^"(]|\((?:"[^"]*"|[^"()])*\))*?(?<![\w$])from(?![\w$])\s*(?:'((?:''|[^'])*)'|([^\s;]+))/i.exec(
      rest,
    ) ?? [];
  const isFile = !/^(program|p?stdin|p?stdout)$/i.test(bare ?? '');
  return isFile ? (quoted?.replaceAll("''", "'") ?? bare) : undefined;
}
