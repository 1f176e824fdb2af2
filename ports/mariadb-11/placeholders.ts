/**
 * Finds out how the server will read the value of each `?`. The answer only chooses among forms that no `sql_mode`
 * or character set turns into SQL, so a wrong one cannot make a value run.
 */

/** How a session reads a string between quotes. */
export interface Reading {
  /** The name of its character set, or `undefined` if only the server knows. */
  readonly charset: string | undefined;
  /** Whether `sql_mode` may have `EMPTY_STRING_IS_NULL`. */
  readonly mayNullify: boolean;
}

/** The settings of a session before a call. */
export interface Settings extends Reading {
  readonly ansiQuotes: boolean;
  readonly noBackslashEscapes: boolean;
}

/** The place of a `?`. */
export interface Placeholder extends Reading {
  /**
   * - `table`, `view`: an expression that the server prints into that definition, and parses again
   * - `constant`: a value of a definition that the server stores as a value
   * - `table comment`, `comment`, `token`: the grammar takes nothing but a string between quotes. The first
   *   includes the comments of indexes and partitions.
   */
  readonly kind: 'value' | 'table' | 'view' | 'constant' | 'table comment' | 'comment' | 'token';
}

/** The most tokens before a `?` that say something about it. */
const TAIL = 24;

const TABLE = / (create|alter)( or replace| temporary| online| ignore)* table$/;

const DATABASE = /^(create|alter)( or replace)? (database|schema) /;

const COMMENT = / comment( =)?$/;
const INDEX_COMMENT = / (key|index|unique|fulltext)( (?!check)[^\s(),]+)* \( [^()]* \) comment$/;

/** `ALTER TABLE` also has the comments of columns outside parentheses. */
const ALTERS_COMMENT = / (table \S+( \. \S+)?|,) comment$| comment =$/;

/** Only a column of these types has its default in the table's empty row. A longer one may become `TEXT`. */
const STORED_DEFAULT = / (var)?(char|binary) \( \d{1,4} \)[^,()]* default$/;

const TAKES_TOKENS =
  /^(show|xa|grant|revoke|change|load|(create|alter|drop|rename|set)( or replace)? (user|role|password|server)) /;
const BEFORE_TOKEN = / (by|as|separator|outfile|dumpfile|path|date|time|timestamp|@)$/;

const SETS_CHARSET =
  /(?:^set|,) (names|charset|char(?:acter)? set|(?:\S+ ){0,4}?(?:character_set_client|(?:character_set|collation)_connection)(?: :)? =) (\S+)/g;

/** Returns the placeholders in order. */
export function placeholdersOf(sql: string, settings: Settings): Placeholder[] {
  const placeholders: Placeholder[] = [];
  let reading: Reading = settings;
  let statement = new Statement();
  for (const token of tokensOf(sql, settings)) {
    if (token === '?') placeholders.push({ ...reading, kind: statement.kind });
    if (token === ';') [reading, statement] = [statement.after(reading), new Statement()];
    else statement.add(token);
  }
  return placeholders;
}

/** Yields words in lower case, and other characters. What is quoted keeps its first quote, and at most one word. */
function* tokensOf(sql: string, { ansiQuotes, noBackslashEscapes }: Settings): Generator<string> {
  const quoted = (quote: string, hasEscapes: boolean): string =>
    hasEscapes
      ? String.raw`${quote}[^${quote}\\]*(?:\\[^][^${quote}\\]*)*${quote}`
      : `${quote}[^${quote}]*${quote}`;
  const strings = [
    quoted("'", !noBackslashEscapes),
    quoted('"', !noBackslashEscapes && !ansiQuotes),
    quoted('`', false),
  ];
  // A comment with an exclamation mark is SQL.
  const skipped = String.raw`(?:#|--(?![!-~\x80-\uffff]))[^\n]*|/\*M?!\d*|/\*[^]*?\*/|\*/`;
  const form = String.raw`(${strings.join('|')})|${skipped}|([\w$\x80-\uffff]+|\?+|\S)`;
  for (const [, string, other] of sql.matchAll(new RegExp(form, 'g'))) {
    const token = string === undefined ? other : `'${/^.(\w{1,64}).$/.exec(string)?.[1] ?? ''}`;
    if (token !== undefined) yield token.toLowerCase();
  }
}

/** The beginning of a statement. */
class Statement {
  readonly #tokens: string[] = [];
  /** What opens each pending parenthesis, such as `enum`. */
  readonly #openers: string[] = [];
  #part: 'other' | 'table' | 'partitions' | 'view' = 'other';

  add(token: string): void {
    const previous = this.#tokens.at(-1) ?? '';
    this.#tokens.push(token);
    if (token === '(') this.#openers.push(previous);
    else if (token === ')') this.#openers.pop();
    else if (token === 'table' && TABLE.test(this.#tail)) this.#part = 'table';
    else if (this.#part === 'other') {
      if (token === 'view' && this.#isDefinition) this.#part = 'view';
    } else if (this.#part !== 'view') {
      // These words are reserved, and no expression of a table's definition can have them.
      if (token === 'select') this.#part = 'other';
      else if (token === 'partition') this.#part = 'partitions';
    }
  }

  /** The kind of a placeholder that comes next. */
  get kind(): Placeholder['kind'] {
    const [tail, part] = [this.#tail, this.#part];
    const isOutside = part === 'table' && this.#openers.length === 0;
    const option = this.#tokens[0] === 'create' ? COMMENT : ALTERS_COMMENT;
    const isOfTable = part === 'partitions' ? COMMENT.test(tail) : isOutside && option.test(tail);
    if (isOfTable || INDEX_COMMENT.test(tail)) return 'table comment';
    const isOption = DATABASE.test(this.#head);
    if (tail.endsWith(' comment') || (isOption && tail.endsWith(' comment ='))) return 'comment';
    const isMember = /^(enum|set)$/.test(this.#openers.at(-1) ?? '');
    if (isMember || BEFORE_TOKEN.test(tail) || TAKES_TOKENS.test(this.#head)) return 'token';
    if (part === 'partitions' || (part === 'table' && STORED_DEFAULT.test(tail))) return 'constant';
    return part === 'other' ? 'value' : part;
  }

  /** How the session reads strings once the whole statement has run. */
  after(before: Reading): Reading {
    if (this.#tokens.includes('execute')) return { charset: undefined, mayNullify: true };
    if (this.#tokens[0] !== 'set') return before;
    const code = this.#tokens.join(' ').replaceAll("'", '');
    let { charset } = before;
    for (const [, setting = '', value = ''] of code.matchAll(SETS_CHARSET)) {
      const [name] = /^(?!default|binary)[a-z][a-z\d]+/.exec(value) ?? [];
      // Only NAMES sets both the client's and the connection's. The other one may be anything.
      const isOtherUtf8 = setting.endsWith('=') && charset === 'utf8mb4';
      const isKnown = setting === 'names' || isOtherUtf8 || name?.startsWith('utf8') === false;
      charset = isKnown ? name : undefined;
    }
    return { charset, mayNullify: before.mayNullify || code.includes('sql_mode') };
  }

  get #isDefinition(): boolean {
    return /^(create|alter)$/.test(this.#tokens[0] ?? '');
  }

  get #head(): string {
    return `${this.#tokens.slice(0, 4).join(' ')} `;
  }

  get #tail(): string {
    return ` ${this.#tokens.slice(-TAIL).join(' ')}`;
  }
}
