/**
 * Finds out how the server will read the value of each `?`. The answer only chooses among forms that no `sql_mode`
 * or character set turns into SQL, so a wrong one cannot make a value run.
 */
import { MAY_CHANGE_READING, readingAfter, type Reading } from './reading.ts';
import { quotedToken, tokensOf, type Quoting } from './tokens.ts';

/** The settings of a session before a call. */
export interface Settings extends Reading, Quoting {}

/** The place of a `?`. */
export interface Placeholder extends Reading {
  /**
   * - `table`, `view`: an expression that the server prints into that definition, and parses again
   * - `constant`: a value of a definition that the server stores as a value
   *
   * In the other places except `value`, the grammar takes nothing but a string between quotes:
   * - `table comment`, `comment`: the first includes the comments of indexes and partitions
   * - `member`: of an `ENUM` or a `SET`
   * - `prefixed`: after `N` or the name of a character set
   * - `verbatim`: the server does not convert it, or does not store it
   * - `token`: any other
   */
  readonly kind:
    | ('value' | 'table' | 'view' | 'constant')
    | ('table comment' | 'comment' | 'member' | 'prefixed' | 'verbatim' | 'token');
}

/** The number of an executable comment may touch the word. */
const MAY_DEFINE = /(?<![a-z_])(create|alter)\b/i;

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
  /^(xa|grant|revoke|change|(create|alter|drop|rename|set)( or replace)? (user|role|password|server)) /;
const BEFORE_TOKEN =
  / (by|as|separator|(in|out|dump)file|path|date|time|timestamp|@|names|set|collate)$/;

const STORES_NO_TOKENS = /^(select|show|load|xa) /;
const BEFORE_VERBATIM = / (by|password \()$/;

/** The beginning of a compound statement, whose semicolons do not end it, or of one that wraps another. */
const COMPOUND = /^(if|case|loop|while|repeat|for|declare|\S+ :|set statement) /;

/** Returns a function that gives the place of the parameter with an index. */
export function placeholdersOf(
  sql: string,
  params: readonly unknown[],
  settings: Settings,
): (index: number) => Placeholder {
  const usual: Placeholder = { ...settings, kind: 'value' };
  const isUtf8 = settings.client === 'utf8mb4' && settings.connection === 'utf8mb4';
  const isUsual = isUtf8 && settings.nullifies === false && !MAY_CHANGE_READING.test(sql);
  // In most calls, a string has the same form in every place.
  if (isUsual && !MAY_DEFINE.test(sql)) return () => usual;
  const placeholders: Placeholder[] = [];
  let reading: Reading = settings;
  let statement = new Statement();
  let isNested = false;
  for (const { token } of tokensOf(sql, settings)) {
    if (token === '?') {
      const value = params[placeholders.length];
      placeholders.push({ ...reading, kind: statement.kind });
      statement.add(typeof value === 'string' ? quotedToken(value) : token);
    } else if (token === ';') {
      isNested ||= statement.isCompound;
      reading = readingAfter(statement.tokens, reading, isNested);
      statement = new Statement();
    } else statement.add(token);
  }
  return (index) => placeholders[index] ?? usual;
}

/** The beginning of a statement. */
class Statement {
  readonly tokens: string[] = [];
  /** What opens each pending parenthesis, such as `enum`. */
  readonly #openers: string[] = [];
  #part: 'other' | 'table' | 'partitions' | 'view' = 'other';

  add(token: string): void {
    const previous = this.tokens.at(-1) ?? '';
    this.tokens.push(token);
    if (token === '(') this.#openers.push(previous);
    else if (token === ')') this.#openers.pop();
    else if (token === 'table' && TABLE.test(this.#tail)) this.#part = 'table';
    else if (this.#part === 'other') {
      if (token === 'view' && / (create|alter) /.test(this.#tail)) this.#part = 'view';
    } else if (this.#part !== 'view') {
      // These words are reserved, and no expression of a table's definition can have them.
      if (token === 'select') this.#part = 'other';
      else if (token === 'partition') this.#part = 'partitions';
    }
  }

  get isCompound(): boolean {
    const { tokens } = this;
    return COMPOUND.test(this.#head) || (tokens.includes('begin') && tokens.length > 2);
  }

  /** The kind of a placeholder that comes next. */
  get kind(): Placeholder['kind'] {
    const [head, tail, part] = [this.#head, this.#tail, this.#part];
    const isOutside = part === 'table' && this.#openers.length === 0;
    const option = this.tokens[0] === 'create' ? COMMENT : ALTERS_COMMENT;
    const isOfTable = part === 'partitions' ? COMMENT.test(tail) : isOutside && option.test(tail);
    if (isOfTable || INDEX_COMMENT.test(tail)) return 'table comment';
    if (tail.endsWith(' comment') || (DATABASE.test(head) && tail.endsWith(' comment =')))
      return 'comment';
    if (/ (n|_\w+)$/.test(tail)) return 'prefixed';
    if (/^(enum|set)$/.test(this.#openers.at(-1) ?? '')) return 'member';
    // Outside parentheses, a table's definition has only options, and defaults.
    const isOption = isOutside && !tail.endsWith(' default') && !this.tokens.includes('case');
    const isPattern = head.startsWith('show ') && !this.tokens.includes('where');
    if (isOption || isPattern || BEFORE_TOKEN.test(tail) || TAKES_TOKENS.test(head))
      return STORES_NO_TOKENS.test(head) || BEFORE_VERBATIM.test(tail) ? 'verbatim' : 'token';
    if (part === 'partitions' || (part === 'table' && STORED_DEFAULT.test(tail))) return 'constant';
    return part === 'other' ? 'value' : part;
  }

  get #head(): string {
    return `${this.tokens.slice(0, 4).join(' ')} `;
  }

  get #tail(): string {
    return ` ${this.tokens.slice(-TAIL).join(' ')}`;
  }
}
