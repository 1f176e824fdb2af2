/**
 * Starts batch files on Windows, such as npm.cmd. Only cmd.exe can run them, and it parses the arguments twice: in
 * its command line, and where the file passes them on. Quotes protect them both times, as in the standard libraries
 * of Rust and Zig. The carets of cross-spawn are used up, so they would have to match the number of passes.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { lstatSync, readFileSync } from 'node:fs';
import { win32 } from 'node:path';
import { thisPlatform } from '../../../builder/platform.ts';

/** cmd.exe takes 8,191 characters, with its own path and options. */
const MAX_LINE = 8100;

const BATCH = /\.(bat|cmd)$/i;
const RUNNABLE = /\.(com|exe|bat|cmd)$/i;

/**
 * Starts a command on this process's standard streams, on any system.
 *
 * @throws Error if a batch file is missing, or would not get these arguments
 */
export function spawnCommand(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ChildProcess {
  const options = { stdio: 'inherit', env } as const;
  if (process.platform !== 'win32') return spawn(program, args, options);
  const file = candidatesFor(program, env).find(isFile) ?? program;
  if (!BATCH.test(file)) return spawn(program, args, options);
  const line = batchLine(file, readFileSync(file, 'latin1'), args);
  if (process.cwd().startsWith('\\\\'))
    throw new Error('cmd.exe cannot work in a network path; map it to a drive letter');
  // ComSpec may name a shell with other rules.
  const shell = win32.join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'cmd.exe');
  // These override the registry: no AutoRun, substrings of variables, and no meaning for "!".
  const words = ['/d', '/e:on', '/v:off', '/s', '/c', `"${line}"`];
  return spawn(shell, words, { ...options, windowsVerbatimArguments: true });
}

/** The files that a command may be, in the order in which cmd.exe tries them. */
function candidatesFor(program: string, env: NodeJS.ProcessEnv): string[] {
  const platform = thisPlatform(env);
  const here = platform.variable('NoDefaultCurrentDirectoryInExePath') === undefined ? ['.'] : [];
  const folders = /[\\/:]/.test(program) ? ['.'] : [...here, ...platform.searchPath];
  const extensions = (platform.variable('PATHEXT') ?? '.com;.exe;.bat;.cmd').split(';');
  // Beside npm.cmd, there is a shell script without an extension.
  const names = ['', ...extensions]
    .map((each) => program + each)
    .filter((each) => RUNNABLE.test(each));
  return folders.flatMap((folder) => names.map((name) => win32.resolve(folder, name)));
}

function isFile(path: string): boolean {
  try {
    // The links to the programs of the Microsoft Store cannot be followed.
    return !lstatSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** The characters that no quoting gets through a batch file with such a text. */
const LOSSES: [characters: RegExp, text: RegExp, cause: string][] = [
  [/[\r\n\cZ]/, /^/, 'a line break or Ctrl-Z, at which cmd.exe ends a command'],
  [
    /[%^]/,
    /^(?![\t @]*(rem\b|::)).*\bcall[\t ].*%~?[*1-9]/im,
    '% or ^, which "call" in this batch file would change',
  ],
  [
    /!/,
    /enabledelayedexpansion((?!endlocal|disabledelayed)[^])*%~?[*1-9]/i,
    '!, which delayed expansion in this batch file would change',
  ],
  [
    /[&|<>^]/,
    // Further quotes, as in "%1", cancel ours, and %~1 removes them.
    /^(?![\t @]*(rem\b|::))([^"\n]|"[^"\n]*")*("[^"\n]*%[*1-9]|%~[1-9])/im,
    '&, |, <, > or ^, which this batch file would leave outside quotes',
  ],
];

/**
 * The line with which cmd.exe runs a batch file that has this text.
 *
 * @throws Error if an argument cannot be passed
 */
export function batchLine(file: string, text: string, args: readonly string[]): string {
  const remedy = 'use a file or an environment variable instead';
  for (const [characters, pattern, cause] of LOSSES) {
    const index = args.findIndex((each) => characters.test(each));
    if (index >= 0 && pattern.test(text))
      throw new Error(`argument ${index + 1} contains ${cause}; ${remedy}`);
  }
  // Variables are expanded even in quotes. An empty substring of %cd% after each % leaves no name between two.
  const line = [`"${file}"`, ...args.map(quote)].join(' ').replaceAll('%', '%%cd:~,%');
  if (line.length > MAX_LINE) throw new Error(`the arguments are too long for cmd.exe; ${remedy}`);
  return line;
}

/** Plain words stay bare, because batch files compare them as in `if "%1"=="test"`. */
function quote(word: string): string {
  if (/^[\p{L}\p{M}\w#$*+./:?@\\-]+(?<!\\)$/u.test(word)) return word;
  // For cmd.exe, \" would end the quotes. A program reads "" as one quote, and halves the backslashes before it.
  return `"${word.replaceAll(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')}"`;
}
