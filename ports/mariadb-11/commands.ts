/** The commands that the client `mariadb` handles itself. Texts have one character for each byte. */

/** What a command does to a script. `ignore` is for those that affect only the client's output. */
type Action =
  | 'charset'
  | 'clear'
  | 'delimiter'
  | 'ignore'
  | 'quit'
  | 'refuse'
  | 'send'
  | 'source'
  | 'use';

/** A command as a script has it. */
export interface Command {
  readonly name: string;
  readonly action: Action;
  readonly takesArgument: boolean;
  /** Its first argument without quotes, or `''`. That of `source` is the rest of the line. */
  readonly argument: string;
  /** The length of the text up to the end of that argument. */
  readonly length: number;
}

type Entry = readonly [name: string, letter: string, action: Action, takesArgument?: true];

const COMMANDS: readonly Entry[] = [
  ['use', 'u', 'use', true],
  ['delimiter', 'd', 'delimiter', true],
  ['charset', 'C', 'charset', true],
  ['go', 'g', 'send'],
  ['ego', 'G', 'send'],
  ['clear', 'c', 'clear'],
  ['quit', 'q', 'quit'],
  ['exit', 'q', 'quit'],
  ['source', '.', 'source', true],
  ['system', '!', 'refuse', true],
  ['connect', 'r', 'refuse', true],
  ['edit', 'e', 'refuse'],
  ['pager', 'P', 'ignore', true],
  ['prompt', 'R', 'ignore', true],
  ['tee', 'T', 'ignore', true],
  ['costs', 'Q', 'ignore'],
  ['nopager', 'n', 'ignore'],
  ['notee', 't', 'ignore'],
  ['nowarning', 'w', 'ignore'],
  ['print', 'p', 'ignore'],
  ['rehash', '#', 'ignore'],
  ['sandbox', '-', 'ignore'],
  ['status', 's', 'ignore'],
  ['warnings', 'W', 'ignore'],
];

/** No command's name and first argument are longer. */
export const LONGEST_COMMAND = 512;

const ARGUMENT = /^[\0- ]*(?:(['"`])((?:\1\1|(?!\1).)+)\1|((?:\\ |[^\0- ])+))/;

function entryOf(text: string): Entry | undefined {
  if (text.startsWith('\\')) return COMMANDS.find(([, letter]) => letter === text[1]);
  const word = /^[a-z]+(?![^\0- ])/i.exec(text)?.[0].toLowerCase();
  return COMMANDS.find(([name]) => name === word);
}

/** The command that bytes begin with, by its name or as a backslash and a letter. */
export function commandOf(bytes: Uint8Array): Command | undefined {
  // Most statements are told from commands by their first word.
  const entry = entryOf(charactersOf(bytes.subarray(0, 10)));
  if (entry === undefined) return undefined;
  const [name, , action, takesArgument = false] = entry;
  const text = charactersOf(bytes.subarray(0, LONGEST_COMMAND));
  const isShort = text.startsWith('\\');
  const start = isShort ? 2 : name.length;
  if (action === 'source') {
    const [line = ''] = text.slice(start).split('\n', 1);
    const argument = line.replaceAll(/^[\0- ]+|[\0- ;]+$/g, '').replace(/^(['"])(.*)\1$/, '$2');
    return { name, action, takesArgument, argument, length: start + line.length };
  }
  const [all = '', quote = '', quoted, bare = ''] = ARGUMENT.exec(text.slice(start)) ?? [];
  if (!isShort && !takesArgument && all !== '') return undefined;
  const word = quoted?.replaceAll(quote + quote, quote) ?? bare;
  const argument = quote === '`' ? word : word.replaceAll(/\\(.)/g, '$1');
  return { name, action, takesArgument, argument, length: start + all.length };
}

/** A few bytes as text, whatever their encoding is. */
export const charactersOf = (bytes: Uint8Array): string => String.fromCharCode(...bytes);

/** The inverse of {@link charactersOf}. */
export const codesOf = (text: string): Uint8Array =>
  Uint8Array.from(text, (each) => each.charCodeAt(0));
