import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, testSeeds } from '../../../tests/support/random.ts';
import { indexOfColumn, markOfTrap, marksOfCompiler, splitAtPositions } from './positions.ts';

test('errors and warnings are marked where clang says, and their notes are not', () => {
  const messages = `In file included from /src/a.cc:1:
/src/b.h:2:7: warning: unused variable 'x' [-Wunused-variable]
    2 |   int x; // /src/b.h:9:9: error: only a comment
/src/a.cc:5:3: error: no matching function for call to 'f'
/src/a.cc:3:6: note: candidate function not viable
/src/a.cc:7:10: fatal error: 'none.h' file not found
`;
  assert.deepEqual(
    marksOfCompiler(messages).map(({ file, line, column, severity }) => [
      file,
      line,
      column,
      severity,
    ]),
    [
      ['b.h', 2, 7, 'warning'],
      ['a.cc', 5, 3, 'error'],
      ['a.cc', 7, 10, 'error'],
    ],
  );
});

test('an error in a library header is marked where the project instantiates it', () => {
  const messages = `/toolchain/sysroot/include/c++/v1/__algorithm/comp.h:41:18: error: invalid operands
/toolchain/sysroot/include/c++/v1/__algorithm/sort.h:9:3: note: in instantiation of 'x'
/src/a.cc:6:8: note: in instantiation of 'std::sort' requested here
`;
  assert.deepEqual(marksOfCompiler(messages), [
    { file: 'a.cc', line: 6, column: 8, severity: 'error', message: 'invalid operands' },
  ]);
});

test('a trap is marked at its innermost frame in the project', () => {
  const message = `unreachable
    at abort (wasm-function[9]:0x10)
    at at (/toolchain/sysroot/include/c++/v1/vector:4:5)
    at f (/src/a.cc:3)
    at main (/src/a.cc:8:10)`;
  assert.deepEqual(markOfTrap('n1', message), {
    ...{ file: 'a.cc', line: 3, column: 0 },
    ...{ severity: 'error', message: 'n1 crashed here: unreachable' },
  });
  assert.equal(markOfTrap('n1', 'unreachable'), undefined);
});

test('columns count bytes, and the editor counts UTF-16 units', () => {
  assert.equal(indexOfColumn('"é😀" x', 1), 0);
  assert.equal(indexOfColumn('"é😀" x', 10), 6);
  assert.equal(indexOfColumn('ab', 999_999_999), 2);
});

test('splitting random text at positions loses none of it', () => {
  const pieces = ['/src/', 'a.cc', ':', '7', ' error: ', ' note: ', '\n', 'é'];
  for (const seed of testSeeds(500)) {
    const random = seededRandom(seed);
    const pick = (): string =>
      random() < 0.1 ? '/src/a.cc:7' : (pieces[Math.floor(random() * pieces.length)] ?? '');
    const text = Array.from({ length: 30 }, pick).join('');
    const joined = splitAtPositions(text).map((each) =>
      typeof each === 'string'
        ? each
        : `/src/${each.file}:${each.line}:${each.column}`.replace(/:0$/, ''),
    );
    assert.equal(joined.join(''), text, `seed ${seed}`);
    assert.doesNotThrow(() => marksOfCompiler(text), `seed ${seed}`);
  }
});
