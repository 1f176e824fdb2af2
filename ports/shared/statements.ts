/** Finds where a migration behaves differently under its tool, which cuts and sends it in another way. */

const COMMENT = String.raw`--.*|/\*[^]*?\*/`;
const ESCAPED = String.raw`'[^'\\]*(?:\\[^][^'\\]*)*'`;

/** Comments, strings and quoted names, by the server's name. */
const QUOTED: Readonly<Record<string, RegExp>> = {
  postgresql: new RegExp(
    String.raw`${COMMENT}|\be${ESCAPED}|'[^']*'|"[^"]*"|(?<![\w$])(\$\w*\$)[^]*?\1`,
    'gi',
  ),
  mariadb: new RegExp(String.raw`${COMMENT}|#.*|${ESCAPED}|"[^"]*"|\x60[^\x60]*\x60`, 'g'),
};

/** A dump can be huge, and has its settings at the start. */
const SEARCHED_LENGTH = 2 ** 22;

/** Leaves out comments, and gives what is quoted to `replace`. */
function unquoted(text: string, server: string, replace: (quoted: string) => string): string {
  const form = QUOTED[server] ?? new RegExp(COMMENT, 'g');
  return text.replaceAll(form, (found) => (/^[-/#]/.test(found) ? ' ' : replace(found)));
}

/** Whether a line that ends in a semicolon is inside a statement, and outside `StatementBegin` and `StatementEnd`. */
export function hasUnmarkedBody(text: string, server: string): boolean {
  const marked = /^--\s*\+\w+\s+StatementBegin\b[^]*?^--\s*\+\w+\s+StatementEnd\b/gim;
  const pieces = text
    .slice(0, SEARCHED_LENGTH)
    .replaceAll(marked, '')
    .split(/(?<=^(?:(?!--).)*);[ \t]*(?:--.*)?$/m);
  return pieces.slice(0, -1).some((piece) => {
    const code = unquoted(piece, server, () => ' _ ');
    const isOpen =
      /'|\/\*|(?<![\w$])\$([a-z_]\w*)?\$/i.test(code) ||
      code.split('(').length > code.split(')').length;
    const isBody = /^\s*create\b[^(]*\b(function|procedure|trigger|event)\b[^]*\bbegin\b/i.test(
      code,
    );
    return isOpen || (isBody && !/\bend\s*\w*\s*$/i.test(code));
  });
}

/** The settings that do not change what a later migration makes. */
const HARMLESS =
  /^(\w*timeout|\w+_mem|client_\w+|names|character\w*|log_\w+|local|constraints|transaction|statement|password|default)$/i;

/** The values with which a migration puts a setting back. */
const USUAL = /^(default|none|on|true|1|origin|@\w+|(\$user ?, ?)?public)$/i;

/** What a migration leaves behind that depends on whether the next one has the same session. */
export interface Residue {
  /** A setting of its own session, which only that session keeps. */
  readonly setting: string | undefined;
  /** A setting that only new sessions get. */
  readonly preset: string | undefined;
  /** The names of its temporary tables. */
  readonly tables: readonly string[];
}

export function residueOf(whole: string, server: string): Residue {
  const text = whole.slice(0, SEARCHED_LENGTH);
  // Short strings may be names and values of settings.
  const code = unquoted(
    text,
    server,
    (quoted) => /^['"`]([\w$., "]*)['"`]$/.exec(quoted)?.[1] ?? '_',
  );
  const [settings, tables] = [new Map<string, string>(), new Set<string>()];
  for (const each of code.split(';')) {
    const statement = each.replaceAll(/\s+/g, ' ').replaceAll('"', '').trim().toLowerCase();
    const [, name, value = ''] =
      /^set (?:session |@@(?:session\.)?)?([\w.]+)(?: ?:?= ?| to | )(.*)/.exec(statement) ??
      /^select [\w.]*set_config ?\( ?([\w.]+) ?, ?(.*?) ?, ?false ?\)/.exec(statement) ??
      /^(use) (.*)/.exec(statement) ??
      [];
    if (name !== undefined) settings.set(name, value);
    const [, reset] = /^(?:reset|discard) (?:session )?([\w.]+)/.exec(statement) ?? [];
    if (reset === 'all') settings.clear();
    else if (reset !== undefined) settings.delete(reset);
    const [, table] =
      /^create temp(?:orary)? table (?!.*on commit drop)(\w+)(?<! if)\b/.exec(statement) ?? [];
    if (table !== undefined) tables.add(table);
    if (statement.startsWith('drop '))
      for (const word of statement.split(/\W/)) tables.delete(word);
  }
  // A block often builds this statement from strings, since it needs the database's name.
  const presets = unquoted(text, server, (quoted) => quoted).matchAll(
    /\b(?:alter\s+(?:database|role|user|system)\b[^;]*?\b(?:re)?set|set\s+global)\s+([\w.]+)/gi,
  );
  return {
    setting: [...settings].find(
      ([name, value]) => !HARMLESS.test(name) && name !== 'global' && !USUAL.test(value),
    )?.[0],
    preset: Array.from(presets, ([, name = '']) => name).find((name) => !HARMLESS.test(name)),
    tables: [...tables],
  };
}
