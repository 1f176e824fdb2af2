/** Digests of source code that stay the same when only comments change. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { digest } from './digest.ts';

/** The tokens of C and C++ that can hide the start of a comment, and then runs of comments and spaces. */
const C_TOKEN = new RegExp(
  [
    /(?:u8|[uUL])?R"([^(\s]*)\([^]*?\)\1"/,
    /\d(?:'?[\w.])*|\w+/,
    /"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'|\\\n/,
    /((?:\/\/(?:\\\n|[^\n])*|\/\*[^]*?\*\/|[ \t\n])+)/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

function codeOf(file: string, text: string): string {
  if (/\.(c|cc|h)$/.test(file)) {
    return `\n${text}\n`.replace(C_TOKEN, (token, _, gap?: string) => {
      if (gap === undefined) return token;
      // A line's end also ends a directive, unless it is within a comment.
      return gap.replace(/\/\/.*|\/\*[^]*?\*\//g, '').includes('\n') ? '\n' : ' ';
    });
  }
  if (!file.endsWith('.sh')) return text;
  // Only Bash can tell its comments from the lines of a here-document.
  const input = Buffer.from(`script() {\n${text}\n}; declare -f script`, 'latin1');
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' };
  return execFileSync('bash', ['--norc', '-O', 'extglob'], { input, env, encoding: 'latin1' });
}

/** A digest of files in a directory, without the comments of C, C++ and Bash. */
export function digestOfCode(directory: string, files: readonly string[]): string {
  return digest(
    ...files.flatMap((file) => [file, codeOf(file, readFileSync(join(directory, file), 'latin1'))]),
  );
}
