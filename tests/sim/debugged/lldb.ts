/** Compiles the programs of this folder, and runs them under the real LLDB. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { node, scratch, tool } from '../../../cli/tests/built-tool.ts';
import { driverFor, runOk } from '../../support/sdk.ts';

/** Returns the program's path. */
export async function build(flags: string, source = 'bank.c'): Promise<string> {
  const path = join(scratch, `${`${source}${flags}`.replaceAll(/\W/g, '').toLowerCase()}.wasm`);
  const args = [...flags.split(' '), source, '-o', path];
  if (!existsSync(path)) await runOk(driverFor(source), args, { cwd: import.meta.dirname });
  return path;
}

/** The line that ends in a comment, as `FILE:LINE`. */
export function at(comment: string, source = 'bank.c'): string {
  const lines = readFileSync(join(import.meta.dirname, source), 'utf8').split('\n');
  const index = lines.findIndex((line) => line.endsWith(`// ${comment}`));
  assert.notEqual(index, -1, comment);
  return `${source}:${index + 1}`;
}

/** A command, and what its answer contains, in order. */
export type Exchange = readonly [command: string, ...expected: string[]];

/**
 * Returns the standard output of `backtab sim --debug`, whose status must be `status`.
 *
 * @param errors - what its standard error must match
 */
export function converse(
  args: readonly string[],
  status: number,
  dialog: readonly Exchange[],
  env = {},
  errors?: RegExp,
): string {
  const input = dialog.map(([command]) => `${command}\n`).join('');
  const result = spawnSync(node, [tool, 'sim', '--debug', ...args], {
    ...{ input, timeout: 60_000, env: { ...process.env, HOME: scratch, ...env } },
    encoding: 'utf8',
    killSignal: 'SIGKILL',
  });
  const answers = result.stdout.split('(lldb) ').slice(1);
  for (const [index, [command, ...expected]] of dialog.entries()) {
    let rest = answers[index]?.slice(command.length) ?? '';
    for (const text of expected) {
      assert(
        rest.includes(text),
        `answer ${index} lacks "${text}": ${answers[index]}\n${result.stderr}`,
      );
      rest = rest.slice(rest.indexOf(text) + text.length);
    }
  }
  assert.doesNotMatch(result.stderr, /the run differs/);
  if (errors) assert.match(result.stderr, errors);
  assert.equal(result.status, status, result.stderr);
  return result.stdout;
}
