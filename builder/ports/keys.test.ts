/** Which edits of a checkout compile the ports again. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../tests/support/sdk.ts';
import { root, toolchain } from '../checkout.ts';
import { digestOfCode } from '../source-code.ts';
import { compilerKey } from '../toolchain/native-driver.ts';
import { libraryKey, linkerKey } from './keys.ts';

test("the ports' key follows the code of the driver, the scripts and the headers, but no comment", (t) => {
  const copy = temporaryDirectory(t);
  for (const path of ['ports/port.sh', 'sdk/driver', 'sdk/rewrite', 'sdk/cross', 'sdk/cmake'])
    fs.cpSync(join(root, path), join(copy, path), { recursive: true });
  for (const path of ['runtime', 'stamps', 'driver.conf', 'versions'])
    fs.cpSync(join(toolchain, path), join(copy, path), { recursive: true });
  let last = libraryKey(root, toolchain);
  const hasChanged = (): boolean => {
    fs.writeFileSync(join(copy, 'stamps/compiler'), compilerKey(join(copy, 'sdk')));
    const before = last;
    last = libraryKey(copy, copy);
    return last !== before;
  };
  assert.ok(!hasChanged(), 'another path');
  for (const [file, comment, code] of [
    ['ports/port.sh', '# Why.', 'CFLAGS=-O0'],
    ['sdk/cross/compiler.sh', '# Why.', 'cat <<END\n# define A\nEND'],
    ['sdk/driver/clang_arguments.cc', "// That's why.", 'int a;'],
    [fs.globSync('runtime/include/*.h', { cwd: copy })[0] ?? '', '/* Why. */', '#define A'],
  ] as const) {
    fs.appendFileSync(join(copy, file), `${comment}\n`);
    assert.ok(!hasChanged(), `a comment in ${file}`);
    fs.appendFileSync(join(copy, file), `${code}\n`);
    assert.ok(hasChanged(), `code in ${file}`);
  }
  fs.appendFileSync(join(copy, 'sdk/driver/failing_calls.cc'), 'int a;\n');
  assert.ok(!hasChanged(), 'code that only links');
  fs.copyFileSync(join(copy, 'runtime/libwasi.a'), join(copy, 'runtime/libc.a'));
  assert.ok(hasChanged(), 'other functions in the C library');
  fs.copyFileSync(join(copy, 'runtime/libprocesses.a'), join(copy, 'runtime/libmissing.a'));
  assert.ok(hasChanged(), 'other missing system calls');
  const linked = linkerKey(copy);
  fs.appendFileSync(join(copy, 'runtime/simd/libc.a'), '\n');
  assert.notEqual(linkerKey(copy), linked, 'other string functions');
});

test('what only looks like a comment counts as code', (t) => {
  const directory = temporaryDirectory(t);
  const keyOf = (text: string): string => {
    fs.writeFileSync(join(directory, 'a.cc'), text);
    return digestOfCode(directory, ['a.cc']);
  };
  for (const text of [
    '"//@"',
    '"\\"//@"',
    `'"', "/*@*/"`,
    'R"x(")"\n//@)x"',
    `1'0, "'//@"`,
    '// /*\n@ // */',
  ])
    assert.notEqual(keyOf(text.replace('@', '1')), keyOf(text.replace('@', '2')), text);
  assert.notEqual(keyOf('#define A /*\n*/ 1'), keyOf('#define A\n1'));
});
