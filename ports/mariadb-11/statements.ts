/** Splits a script into what the client `mariadb` would send. */
import { binary, textOf } from 'backtab/server';
import { charactersOf, codesOf, commandOf, LONGEST_COMMAND, type Command } from './commands.ts';
import { identifier, type Session } from './protocol.ts';

/** A statement, without its delimiter. */
export interface Statement {
  readonly sql: Uint8Array;
  /** Where it begins in the script. */
  readonly offset: number;
  /** Whether it is the command `source`. `sql` is then the path. */
  readonly isSource?: boolean;
  /** Set if it has ended with `\G` at a prompt. */
  readonly isVertical?: boolean;
}

/** How a script is read. */
export interface ScriptOptions {
  /** Keeps what the client drops: the CR of CRLF, and comments in statements. */
  readonly isVerbatim?: boolean;
  /** With this, `source` is allowed. */
  readonly client?: ClientState;
  /** For a prompt, where the end of the text does not end a statement. */
  readonly typing?: Typing;
  readonly observer?: Observer;
}

/** Is shown the parts of a script, each before it runs. */
export interface Observer {
  /** Gets each statement, and each comment between statements. */
  see(part: Uint8Array): void;
  /** Gets a last statement that has no delimiter. */
  seeUnterminated(sql: Uint8Array): void;
}

/** What the lines at a prompt have left. */
export interface Typing {
  /** The unfinished statement. */
  rest: Uint8Array;
  hasQuit: boolean;
}

/** What commands have set, which a script shares with those that it includes. */
export interface ClientState {
  delimiter: Uint8Array;
  doubleByte?: RegExp | undefined;
}

/** The state of a client that has just started. */
export const newClientState = (): ClientState => ({ delimiter: SEMICOLON });

type Mode = Pick<Session, 'escapingQuotes'>;

const [LF, CR, SPACE, HASH, DASH, SLASH, BACKSLASH] = [0x0a, 0x0d, 0x20, 0x23, 0x2d, 0x2f, 0x5c];
const QUOTES = new Set(codesOf('\'"`'));
const [BOM, COMMENT_END, NULL, GO, SEMICOLON] = [
  codesOf('\xef\xbb\xbf'),
  codesOf('*/'),
  codesOf('\\N'),
  codesOf('\\g'),
  codesOf(';'),
];

/** A comment with an exclamation mark is SQL, except for a dump's first line, which is meant for the client. */
const BLOCK_COMMENT = /^\/\*((?!M?!)|M?!999999\\-)/;

const FIRST_WORDS =
  `alter analyze backup begin binlog cache call case change check checksum commit create deallocate
  declare delete delimiter desc describe do drop execute explain flush get grant handler help if insert install kill
  load lock loop optimize prepare purge release rename repair repeat replace reset revoke rollback savepoint select
  set show shutdown signal start stop truncate uninstall unlock update use values while with xa`.split(
    /\s+/,
  );

/**
 * The client skips the rest of a line of `DELIMITER`. That suits a remark or a stray delimiter, but SQL would be
 * lost silently, so what matches this is run.
 */
const STATEMENT = new RegExp(
  String.raw`^[^\w#*-]*(/\*|(${FIRST_WORDS.join('|')}|for\s+\w+\s+in)\b)`,
  'i',
);

const SHIFT_JIS = /^[\x81-\x9f\xe0-\xfc][@-~\x80-\xfc]/;

/** The characters of the encodings in which a second byte may look like a backslash or a backtick. */
const DOUBLE_BYTES = new Map([
  ['big5', /^[\xa1-\xf9][@-~\xa1-\xfe]/],
  ['gbk', /^[\x81-\xfe][@-~\x80-\xfe]/],
  ['sjis', SHIFT_JIS],
  ['cp932', SHIFT_JIS],
]);

/**
 * Splits a script, which may have any bytes in its strings.
 *
 * @param mode - Is read for each string, since a statement can change it.
 * @throws Error for a command that is not supported, and where the client would skip statements silently.
 */
export function statementsOf(
  script: Uint8Array,
  mode: Mode,
  options: ScriptOptions = {},
): Generator<Statement> {
  return new Splitter(script, mode, options).statements();
}

/** The number of the line that has an offset. */
export function lineOf(script: Uint8Array, offset: number): number {
  return script.subarray(0, offset).reduce((sum, byte) => sum + +(byte === LF), 1);
}

class Splitter {
  readonly #script: Uint8Array;
  readonly #mode: Mode;
  readonly #isVerbatim: boolean;
  readonly #keepsCR: boolean;
  readonly #client: ClientState;
  readonly #allowsSource: boolean;
  readonly #typing: Typing | undefined;
  readonly #observer: Observer | undefined;
  #at = 0;
  /** Where the present statement begins. Its text is `#pieces`, and then the script from `#kept` to `#at`. */
  #start: number | undefined;
  #pieces: Uint8Array[] = [];
  #kept = 0;

  constructor(
    script: Uint8Array,
    mode: Mode,
    { isVerbatim = false, client, typing, observer }: ScriptOptions,
  ) {
    this.#observer = observer;
    this.#typing = typing;
    this.#client = client ?? newClientState();
    this.#allowsSource = client !== undefined;
    this.#script = script;
    this.#mode = mode;
    this.#isVerbatim = isVerbatim;
    // The client takes NUL only with --binary-mode, which leaves CRLF alone.
    this.#keepsCR = isVerbatim || script.includes(0);
  }

  *statements(): Generator<Statement> {
    const script = this.#script;
    if (this.#has(BOM)) this.#at = BOM.length;
    while (this.#at < script.length) {
      const byte = script[this.#at] ?? 0;
      if (this.#has(this.#client.delimiter)) yield* this.#finish(this.#client.delimiter.length);
      else if (byte === BACKSLASH && !this.#has(NULL)) yield* this.#shortCommand();
      else if (byte <= SPACE) this.#at++;
      else if (this.#skipComment(byte)) continue;
      else if (this.#start === undefined) yield* this.#begin();
      else if (QUOTES.has(byte)) this.#skipString(byte);
      else this.#at += this.#width();
    }
    if (this.#typing === undefined) {
      for (const statement of this.#finish(0)) {
        this.#observer?.seeUnterminated(statement.sql);
        yield statement;
      }
    } else {
      this.#omit(script.length);
      this.#typing.rest = binary.concatenate(this.#pieces);
    }
  }

  /** Begins a statement, or runs a command that has the rest of the line and needs no delimiter. */
  *#begin(): Generator<Statement> {
    const at = this.#at;
    const command = this.#commandBefore(at + LONGEST_COMMAND);
    const end = command === undefined ? at : this.#lineEnd();
    if (command?.action === 'delimiter') {
      yield* this.#run(command, at);
      this.#at += command.length;
      if (!STATEMENT.test(this.#peek(Math.min(end - this.#at, LONGEST_COMMAND))))
        this.#at = this.#skippedLineEnd();
    } else if (
      command === undefined ||
      (command.action === 'use' && command.argument === '') ||
      [this.#client.delimiter, SEMICOLON, GO].some((ending) => this.#find(ending, at, end) < end)
    ) {
      this.#start = this.#kept = at;
    } else {
      this.#at = this.#skippedLineEnd();
      yield* this.#run(command, at);
    }
  }

  /** Ends the statement, which may be a command, before a delimiter of this length. */
  *#finish(length: number): Generator<Statement> {
    this.#omit(this.#at + length);
    const offset = this.#start;
    if (offset === undefined) return;
    const sql = binary.concatenate(this.#pieces);
    this.#clear();
    this.#observer?.see(sql);
    const command = commandOf(sql);
    // With another delimiter, more statements may follow USE. The server also knows what is a comment there.
    const isSql =
      command === undefined || (command.action === 'use' && /[;#]|\/\*|--\s/.test(textOf(sql)));
    if (isSql) yield { sql: this.#keepsCR ? sql : withoutCR(sql), offset };
    else if (/\n\s*\w/.test(textOf(sql.subarray(command.length))))
      throw this.#error(
        offset,
        `the command ${command.name} runs into the next line; end it with the delimiter`,
      );
    else yield* this.#run(command, offset);
  }

  /** Runs a command such as `\g`, which may be in the middle of a statement. */
  *#shortCommand(): Generator<Statement> {
    const at = this.#at;
    const lineEnd = this.#lineEnd();
    if (/^\\\r?(\n|$)/.test(this.#peek(3))) {
      this.#omit(at + 1);
      return;
    }
    // mariadb-binlog puts commands into comments.
    const end = this.#find(COMMENT_END, at, lineEnd);
    const argumentEnd =
      this.#peek(2) === '\\d' ? end : this.#find(this.#client.delimiter, at + 2, end);
    const command = this.#commandBefore(argumentEnd);
    if (command === undefined)
      throw this.#error(
        at,
        `${this.#peek(2)} is not a supported command; remove it, or check the quotes before it`,
      );
    this.#omit(at + 2);
    yield* this.#run(command, at);
    if (command.takesArgument)
      this.#omit(
        Math.min(
          end,
          this.#find(this.#client.delimiter, at + 2, end) + this.#client.delimiter.length,
        ),
      );
  }

  *#run({ name, action, argument }: Command, offset: number): Generator<Statement> {
    switch (action) {
      case 'use':
        yield { sql: codesOf(`USE ${identifier(argument)}`), offset };
        break;
      case 'charset':
        this.#client.doubleByte = DOUBLE_BYTES.get(argument.toLowerCase());
        yield { sql: codesOf(`SET NAMES ${identifier(argument)}`), offset };
        break;
      case 'delimiter':
        if (!/^[^\\]+$/.test(argument))
          throw this.#error(
            offset,
            'DELIMITER needs a space and a delimiter without a backslash, such as //',
          );
        this.#client.delimiter = codesOf(argument);
        break;
      case 'send':
        for (const each of this.#finish(0))
          yield this.#typing && name === 'ego' ? { ...each, isVertical: true } : each;
        break;
      case 'clear':
        this.#clear();
        break;
      case 'quit':
        if (this.#typing) this.#typing.hasQuit = true;
        this.#omit(this.#script.length);
        break;
      case 'source':
      case 'refuse':
        if (action === 'refuse' || !this.#allowsSource)
          throw this.#error(
            offset,
            `the client's command ${name} is not supported here; remove it`,
          );
        yield { sql: codesOf(argument), offset, isSource: true };
        break;
      case 'ignore':
    }
  }

  /** Returns whether a comment was there. */
  #skipComment(byte: number): boolean {
    const script = this.#script;
    const at = this.#at;
    const isBlock = byte === SLASH && BLOCK_COMMENT.test(this.#peek(12));
    const isDashes =
      byte === DASH &&
      script[at + 1] === DASH &&
      (this.#start === undefined || (script[at + 2] ?? 0) <= SPACE);
    if (!isBlock && !isDashes && byte !== HASH) return false;
    const end = isBlock
      ? this.#find(COMMENT_END, at + 2, script.length) + 2
      : this.#skippedLineEnd();
    if (this.#start === undefined) this.#observer?.see(script.subarray(at, end));
    if (this.#isVerbatim && end <= script.length) this.#at = end;
    else if (end > script.length) {
      // The server reports a comment that does not end.
      if (this.#start === undefined) this.#start = this.#kept = at;
      this.#at = script.length;
    } else {
      this.#omit(end);
      const joinsWords = (script[end] ?? 0) > SPACE && !BLOCK_COMMENT.test(this.#peek(12));
      if (joinsWords && this.#start !== undefined) this.#pieces.push(Uint8Array.of(SPACE));
    }
    return true;
  }

  #skipString(quote: number): void {
    const script = this.#script;
    const escape = this.#mode.escapingQuotes.includes(String.fromCharCode(quote))
      ? BACKSLASH
      : undefined;
    this.#at++;
    while (this.#at < script.length && script[this.#at] !== quote)
      this.#at += script[this.#at] === escape ? 2 : this.#width();
    this.#at++;
  }

  /** Leaves the text up to `end` out of the statement. */
  #omit(end: number): void {
    if (this.#start !== undefined) this.#pieces.push(this.#script.subarray(this.#kept, this.#at));
    this.#at = this.#kept = end;
  }

  #clear(): void {
    this.#start = undefined;
    this.#pieces = [];
  }

  /** The command that begins here, and ends with its line or at `end`. */
  #commandBefore(end: number): Command | undefined {
    const text = this.#script.subarray(this.#at, end);
    return commandOf(text.subarray(0, text.indexOf(LF) + 1 || text.length));
  }

  #lineEnd(): number {
    const end = this.#script.indexOf(LF, this.#at);
    return end < 0 ? this.#script.length : end;
  }

  /** The end of a line whose rest is not run. */
  #skippedLineEnd(): number {
    const end = this.#lineEnd();
    if (end === this.#script.length && /\r\s*\S/.test(textOf(this.#script.subarray(this.#at))))
      throw new Error(
        'its lines end with CR alone, which does not end a comment or a command; use LF or CRLF',
      );
    return end;
  }

  #width(): number {
    return this.#client.doubleByte?.test(this.#peek(2)) === true ? 2 : 1;
  }

  #peek(count: number): string {
    return charactersOf(this.#script.subarray(this.#at, this.#at + count));
  }

  #has(bytes: Uint8Array, at = this.#at): boolean {
    return (
      this.#script[at] === bytes[0] &&
      bytes.every((byte, index) => this.#script[at + index] === byte)
    );
  }

  /** Returns `end` if the bytes do not begin before that. */
  #find(bytes: Uint8Array, from: number, end: number): number {
    for (let at = from; at < end; at++) if (this.#has(bytes, at)) return at;
    return end;
  }

  #error(offset: number, problem: string): Error {
    return new Error(`line ${lineOf(this.#script, offset)}: ${problem}`);
  }
}

function withoutCR(sql: Uint8Array): Uint8Array {
  return sql.includes(CR) ? sql.filter((byte, at) => byte !== CR || sql[at + 1] !== LF) : sql;
}
