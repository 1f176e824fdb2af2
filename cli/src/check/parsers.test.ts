/** Ranges of versions, markers, and imports of accelerators. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isGuarded } from './guarded-imports.ts';
import { holds } from './markers.ts';
import { allows, composerRange, poetryRange, pythonRange, type Range } from './ranges.ts';

function expect(
  read: (text: string) => Range,
  version: string,
  yes: string[],
  no: string[],
  invalid: string[],
): void {
  for (const text of yes) assert.ok(allows(read(text), version), text);
  for (const text of no) assert.ok(!allows(read(text), version), text);
  for (const text of invalid) assert.throws(() => read(text), SyntaxError, text);
}

test('specifiers of PEP 440', () =>
  expect(
    pythonRange,
    '3.13.5',
    ['', '~=3.10', '>=3.6.*, <4,', '== 3.13.*', '>3.13'],
    ['~=3.12.0', '<=3.13', '!=3.13.*'],
    ['3.13', '^3', '=3', '>=1'.repeat(999)],
  ));

test("Poetry's constraints", () => {
  expect(
    poetryRange,
    '3.13.5',
    [
      '*',
      '^3.9',
      '~3',
      '~3.13',
      '~=3.9',
      '3.13.*',
      '>= 3.8 <4',
      '^2 || ^3',
      '>=2.7, !=3.0.*',
      '!=3.1*',
    ],
    ['~3.12', '3.13', '^2'],
    ['latest', '^', '1 ||'],
  );
  expect(poetryRange, '0.21.0', ['^0.21', '^0', '0.21.0'], ['^0.20', '^0.0.3'], []);
});

test("Composer's constraints, where they differ from npm's", () =>
  expect(
    composerRange,
    '8.4.29',
    [
      '*',
      '@dev',
      '~8.1',
      '~8',
      '~8.4.1',
      '>8.4',
      '^7.4|^8.0',
      '8.4.*',
      'v8.x',
      '8.1 - 8.4',
      '7.4 - 8',
      '>= 8.1, < 8.5',
      '>=8.4.0-RC1',
      '^8.0@dev',
      '^8.1.2+build',
      '<>8.3',
      '8.4.x-dev',
    ],
    ['8.4', '<=8.4', '~8.3.0', '8.1 - 8.3', '8.1 - 8.4.0', '>=7 <8.4', '^8.5', 'dev-main'],
    ['~>8.1', 'eight', '>='],
  ));

test('markers are evaluated for Linux, with versions compared as versions', () => {
  const environment = { version: '3.13.5', extras: ['a-b'] };
  for (const marker of [
    'python_version > "3.9"',
    '"3.9" < python_version',
    `"linux" in sys_platform and platform_system not in 'Windows Darwin'`,
    'os_name == "posix" or os_name == "nt" and os_name == "nt"',
    'extra == "A_B"',
    'python_full_version == "3.13.*"',
  ])
    assert.ok(holds(marker, environment), marker);
  for (const marker of [
    '(os_name == "posix" or os_name == "nt") and extra == "c"',
    'extra != "a-b"',
  ])
    assert.ok(!holds(marker, environment), marker);
  for (const marker of [
    'python == "3"',
    'os_name = "a"',
    'os_name == "a',
    'os_name == "a" x',
    '('.repeat(9999),
  ])
    assert.throws(() => holds(marker, environment), SyntaxError, marker);
});

test('an import is guarded only if its handler goes on', () => {
  const guarded = (...sources: string[]): boolean => isGuarded('a._fast', sources);
  const attempt = 'try:\n    # Faster.\n    from ._fast import x\n';
  assert.ok(guarded(`${attempt}except (OSError, ImportError):\n    x = None\nraise SystemExit`));
  assert.ok(
    guarded(
      'def f():\r\n  try:\r\n    if y:\r\n      from . import _fast\r\n  except:\r\n    pass',
    ),
  );
  assert.ok(!guarded(`${attempt}except ImportError:\n    warn()\n    raise`));
  assert.ok(!guarded(`${attempt}except ModuleNotFoundError:\n    pass`));
  assert.ok(!guarded(`${attempt}except ImportError:\n    pass`, 'import a._fast'));
  assert.ok(!guarded('load("_fast")'));
  assert.ok(!guarded('if TYPE_CHECKING:\n    from ._fast import x\nload("_fast")'));
  assert.ok(!guarded(`${attempt}except:\n    pass`, 'from . import (\n  b,  # c\n  _fast,\n)'));
});
