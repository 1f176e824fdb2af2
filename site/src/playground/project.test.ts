import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suitsPrecompiledHeaders } from './compiler/builder.ts';
import { fileNameProblem, parseNodes } from './project.ts';

const files = [
  { name: 'a.cc', text: '' },
  { name: 'a.h', text: '' },
];

test('a line of nodes has a name, a source and arguments', () => {
  assert.deepEqual(parseNodes({ files, nodes: 'n1 a.cc\r\n\n  n2 a.cc n1 "two words"' }), [
    { name: 'n1', source: files[0], args: [] },
    { name: 'n2', source: files[0], args: ['n1', 'two words'] },
  ]);
});

test('an invalid line of nodes is refused with the remedy', () => {
  for (const [nodes, message] of [
    ['', /List 1 to 7 nodes/],
    ['n a.cc\n'.repeat(8), /List 1 to 7 nodes/],
    ['a.cc', /“a\.cc” is not a node name/],
    ['n a.cc\nn a.cc', /Two nodes have the name n/],
    ['n', /needs a source file after its name: a\.cc\./],
    ['n a.h', /needs a source file/],
  ] as const) {
    assert.throws(() => parseNodes({ files, nodes }), message);
  }
});

test('a new file needs an unused name of a source or a header', () => {
  assert.equal(fileNameProblem('my-net.h', ['a.cc']), undefined);
  for (const name of ['a.cc', '-o.c', 'a b.c', 'a/b.c', 'a.txt']) {
    assert.notEqual(fileNameProblem(name, ['a.cc']), undefined, name);
  }
});

test('precompiled headers are used only where they change no meaning', () => {
  const headers = [
    {
      name: 'guarded.h',
      text: '#ifndef GUARDED_H_\n#define GUARDED_H_\n#include <string>\n#endif',
    },
    { name: 'config.h', text: '#define NDEBUG' },
    { name: 'loop.h', text: '#include "loop.h"' },
  ];
  for (const [text, expected] of [
    ['#include <unistd.h>\n # include<vector>\n#define N 1', true],
    ['#include "guarded.h"', true],
    ['#include "loop.h"\n#include <map>', true],
    ['#include <cstdio>', false],
    ['#define NDEBUG\n#include <vector>', false],
    ['#include "config.h"\n#include <vector>', false],
  ] as const) {
    assert.equal(suitsPrecompiledHeaders({ name: 'a.cc', text }, headers), expected, text);
  }
});
