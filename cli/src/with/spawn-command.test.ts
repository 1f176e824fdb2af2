/** The exact lines, since Wine's cmd.exe in tests/packages/systems accepts some that Microsoft's does not. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchLine } from './spawn-command.ts';

test('all that means something to cmd.exe stays in quotes, and no variable is left', () => {
  const words = {
    '--run': '--run',
    'C:\\café\\a.sql': 'C:\\café\\a.sql',
    '': '""',
    'a=b': '"a=b"',
    '(^!a!)|<>': '"(^!a!)|<>"',
    '"&exit': '"""&exit"',
    'a\\"b': '"a\\\\""b"',
    'a\\b\\': '"a\\b\\\\"',
    '%OS%': '"%%cd:~,%OS%%cd:~,%"',
  };
  for (const [word, quoted] of Object.entries(words))
    assert.equal(batchLine('a b.cmd', '@node %*', [word]), `"a b.cmd" ${quoted}`);
  assert.equal(batchLine('1%.cmd', '', []), '"1%%cd:~,%.cmd"');
});

test('an argument that a batch file would not get unchanged is refused', () => {
  const delayed = 'SETLOCAL EnableDelayedExpansion\r\n';
  for (const [text, word, message] of [
    ['', 'a\nb', /argument 2 contains a line break/],
    ['', 'a\r', /line break/],
    ['', 'a\x1a', /Ctrl-Z/],
    ['', '%'.repeat(1100), /too long/],
    ['@echo off\r\n@CALL npm %*', '^1.0', /"call"/],
    [`${delayed}node "%~2"`, 'a!', /delayed expansion/],
    ['set "ARGS=%*"', 'a&b', /outside quotes/],
    ['if "%2"=="" exit', 'a|b', /outside quotes/],
    ['"node" %~2', '>a', /outside quotes/],
  ] as const)
    assert.throws(() => batchLine('a.cmd', text, ['first', word]), message);
  batchLine('a.cmd', `${delayed}call :find\r\nendlocal\r\nrem call it with %*\r\nnode %*`, ['%^!']);
  batchLine('a.cmd', 'rem "%1"\r\nif "%~1"=="" exit\r\n"%~dp0node" "%CLI%" %1 %*', ['a&b']);
});
