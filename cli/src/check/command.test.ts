/** The command's choice of a package, its forms of output and its exit statuses. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { BuiltInFile } from './built-in.ts';
import { writeFiles } from './testing.ts';

test('the exit status tells a problem from an undecided result and from a mistake', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'backtab-check-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const install = (name: string, libraries: BuiltInFile['libraries']): void =>
    writeFiles(join(cwd, 'node_modules', name), {
      'package.json': JSON.stringify({ name }),
      'built-in.json': JSON.stringify({ language: 'Python', version: '3.13.5', libraries }),
    });
  const check = (...args: string[]): string => {
    const tool = join(import.meta.dirname, '../../../backtab');
    const { status, stdout, stderr } = spawnSync(process.execPath, [tool, 'check', ...args], {
      cwd,
      encoding: 'utf8',
    });
    return `${status} ${stdout}${stderr}`;
  };
  writeFiles(cwd, { 'requirements.txt': 'Pillow\nunheard-of' });
  install('@backtab/python-3.13', {});
  install('@backtab/python-3.13-full', { pillow: '11.1.0' });
  assert.match(
    check(),
    /^0 .*-full .*\n +built in +pillow 11\.1\.0\nNot checked: unheard-of\..*\nUndecided: /,
  );
  assert.match(check('--strict', '--json'), /^2 [^]*"verdict": "undecided"/);
  // No package may be recommended that the release does not have.
  assert.match(
    check('--quiet', '--server', 'python-3.13'),
    /^1 backtab: pillow \(missing\): .*with a recipe\n$/,
  );
  assert.match(check('--group', 'tests'), /^125 backtab: --group tests names nothing/);
  assert.equal(check('--strict', '--quiet'), '2 backtab: not checked: unheard-of\n');
  writeFiles(cwd, { 'requirements.txt': 'a\x1b[2J' });
  assert.match(check(), /^125 backtab: requirements\.txt:1: "a\\x1b\[2J" is not/);
});
