import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refusedLines } from './testing.ts';

test('lint refuses process.exit in shipped code', () => {
  const banned = [
    "import { exit } from 'node:process';",
    'process.exit(1);',
    'const { exit: end } = process;',
  ];
  const expected = {
    'cli/new.mjs': banned,
    'builder/new.ts': banned,
    'ports/new/command.ts': banned,
    'sdk/link/new.mjs': banned,
    'shim/src/net/new.ts': banned,
    'cli/src/new.test.ts': [],
  };
  const lines = [...banned, 'process.exitCode = 1;'];
  const files = Object.fromEntries(Object.keys(expected).map((file) => [file, lines]));
  assert.deepEqual(refusedLines(files, 'can deadlock'), expected);
});
