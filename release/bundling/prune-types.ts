/**
 * Removes the declarations that no export of the package leads to. A user's compiler checks each file that
 * it loads, and the runtime's internals need the DOM library.
 *
 * It reads what tsc writes, where each top-level statement begins a line, and an import is one line.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

/** Stands for all exports of a module. */
const ALL = '*';

/** A declaration, or one name of an import or export list. */
interface Statement {
  readonly text: string;
  /** The name that it gives to the rest of its file. */
  readonly local?: string | undefined;
  /** The name that it gives to other files, or {@link ALL} for `export *`. */
  readonly exported?: string | undefined;
  /** The names of its own file that it may use. */
  readonly words: readonly string[];
  readonly imports: readonly (readonly [specifier: string, name: string])[];
}

/** The comments and the first word of a statement. */
const START = String.raw`(?:/\*\*(?:(?!\*/)[^])*\*/\n)*(?:import|export|declare|interface|type) `;
const STATEMENT = new RegExp(`^${START}.*\\n(?:(?!${START}).*\\n)*`, 'gm');
const LIST = /^(import|export)( type)? \{(.*)\}(?: from ['"](.*)['"])?;$/;
const STAR = /^(import|export)(?: type)? \*(?: as (\S+))? from ['"](.*)['"];$/;
const DECLARATION =
  /^(export )?(?:declare |abstract )*(?:class|const|enum|function|interface|let|namespace|type) ([\w$]+)/;

/** Prunes the files below a directory, given those that the package exports. */
export function pruneTypes(directory: string, entries: readonly string[]): void {
  // An install from git runs this on the user's Node.js, and version 20 has no `globSync`.
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.d.ts'))
    .map((name) => join(directory, name));
  const texts = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]));
  const modules = new Map<string, readonly Statement[]>();
  const kept = new Set<Statement>();

  const load = (file: string): readonly Statement[] => {
    const text = texts.get(file);
    if (text === undefined) throw new Error(`tsc has not written ${file}`);
    const statements =
      modules.get(file) ?? (text.match(STATEMENT) ?? []).flatMap((each) => parse(each, file));
    modules.set(file, statements);
    return statements;
  };
  const follow = (file: string, specifier: string, name: string): void => {
    if (specifier.startsWith('.'))
      want(join(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts')), name);
  };
  const keep = (file: string, statement: Statement): void => {
    if (kept.has(statement)) return;
    kept.add(statement);
    for (const [specifier, name] of statement.imports) follow(file, specifier, name);
    for (const other of load(file))
      if (other.local !== undefined && statement.words.includes(other.local)) keep(file, other);
  };
  const want = (file: string, name: string): void => {
    for (const statement of load(file)) {
      const { exported } = statement;
      if (exported !== undefined && (name === ALL || exported === name || exported === ALL))
        keep(file, statement);
    }
  };
  for (const entry of entries) want(normalize(entry), ALL);

  rmSync(directory, { recursive: true });
  for (const [file, statements] of modules) {
    const references = texts.get(file)?.match(/^\/\/\/ <reference .*\n/gm) ?? [];
    const body = statements.filter((each) => kept.has(each)).map(({ text }) => text);
    mkdirSync(dirname(file), { recursive: true });
    // Without the last line, a file would export all that it declares.
    writeFileSync(file, [...references, ...body, 'export {};\n'].join(''));
  }
}

function parse(text: string, file: string): Statement[] {
  const code = text.replaceAll(/\/\*\*[^]*?\*\//g, '').trim();
  const [, verb, type = '', list, from] = LIST.exec(code) ?? [];
  if (list !== undefined) {
    const items = list.split(',').map((item) => item.trim());
    return items.filter(Boolean).map((item) => {
      const [name = '', alias = name] = item.replace(/^type /, '').split(' as ');
      return {
        text: `${verb}${type} { ${item} }${from === undefined ? '' : ` from '${from}'`};\n`,
        [verb === 'import' ? 'local' : 'exported']: alias,
        words: from === undefined ? [name] : [],
        imports: from === undefined ? [] : [[from, name]],
      };
    });
  }
  const [, starVerb, alias = ALL, source] = STAR.exec(code) ?? [];
  if (source !== undefined) {
    const role = starVerb === 'import' ? 'local' : 'exported';
    return [{ text, [role]: alias, words: [], imports: [[source, ALL]] }];
  }
  const words = code.match(/[\w$]+/g) ?? [];
  if (code.startsWith('declare global ')) return [{ text, exported: ALL, words, imports: [] }];
  const [, isExported, name] = DECLARATION.exec(code) ?? [];
  if (name === undefined)
    throw new Error(`${file} has a statement that cannot be pruned: ${code.split('\n')[0]}`);
  const imports = [...code.matchAll(/import\(['"](.*?)['"]\)(?:\.([\w$]+))?/g)].map(
    ([, specifier = '', member = ALL]) => [specifier, member] as const,
  );
  return [{ text, local: name, exported: isExported && name, words, imports }];
}
