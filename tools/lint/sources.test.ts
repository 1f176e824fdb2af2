/** New C, C++, shell and Python files are checked. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, run, temporaryDirectory } from '../../sdk/tests/support.ts';

const cases = [
  ['a.c', 'int f(int a) { return a - 1; }', 'int f(int a) { return a - a; }', /redundant-expr/],
  ['a.cc', 'int f(int* a) { return *a; }', 'int f(int* a) { return a ? 0 : *a; }', /NullDeref/],
  ['script', '#!/bin/sh\nrm "$1"', '#!/bin/sh\nrm $1', /SC2086/],
  ['a.py', 'import os\nprint(os.sep)', 'print(os.sep)', /F821/],
] as const;

for (const [name, good, bad, finding] of cases) {
  test(`a mistake in ${name} is found, also after the file has passed`, async (t) => {
    const file = join(temporaryDirectory(t), name);
    const lint = (text: string) => {
      writeFileSync(file, `${text}\n`);
      return run(process.execPath, ['tools/lint/sources.ts', file], { cwd: root });
    };
    assert.deepEqual(await lint(good), { status: 0, stdout: '', stderr: '' });
    const { status, stderr } = await lint(bad);
    assert.equal(status, 1);
    assert.match(stderr, finding);
  });
}

test('a mistake is found in any of several files, which share precompiled headers', async (t) => {
  const files = ['a_test.cc', 'b_test.cc', 'c_test.cc'].map((name) =>
    join(temporaryDirectory(t), name),
  );
  for (const file of files) writeFileSync(file, 'int f(int a) { return a - a; }\n');
  const args = ['tools/lint/sources.ts', ...files];
  const { status, stderr } = await run(process.execPath, args, { cwd: root });
  assert.equal(status, 1);
  for (const file of files) assert.ok(stderr.includes(`${file}:1:25: error: both sides`), stderr);
});

test('files of one folder are checked together, also if their names clash', async (t) => {
  const directory = temporaryDirectory(t);
  const lint = (sources: Record<string, string>) => {
    const files = Object.entries(sources).map(([name, text]) => {
      writeFileSync(join(directory, name), `${text}\n`);
      return join(directory, name);
    });
    return run(process.execPath, ['tools/lint/sources.ts', ...files], { cwd: root });
  };
  const good = 'int f(int a) { return a - 1; }';
  assert.deepEqual(await lint({ 'a.cc': good, 'b.cc': good }), {
    status: 0,
    stdout: '',
    stderr: '',
  });
  const source = await lint({ 'c.cc': good, 'd+.cc': 'int g(int* a) { return a ? 0 : *a; }' });
  assert.match(source.stderr, /d\+\.cc:1:.*NullDeref/);
  const header = await lint({ 'e.cc': good, 'f.h': 'inline int g(int a) { return a - a; }' });
  assert.match(header.stderr, /f\.h:1:.*redundant-expr/);
  assert.deepEqual([source.status, header.status], [1, 1]);
});
