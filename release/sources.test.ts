import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../tests/support/sdk.ts';
import { filesUsedBy, sourcesOf } from './sources.ts';

const used = {
  'ports/a/a.test.ts': "import '../../tests/helper.ts'; read('notes.md', 'docs/a.md');",
  'ports/a/cluster.json': '',
  'ports/a/notes.md': '',
  'docs/a.md': '',
  'tests/helper.ts': "spawn('child.ts'); const steps = { 'docs/b.md': 1 };",
  'tests/child.ts': "import './helper.ts'; import '../release/pack.ts';",
  'release/pack.ts': "write('README.md');",
  'shim/src/index.ts': '',
  'tests/support/programs/echo.cc': '',
  'a-new-folder/data': '',
};
const unused = [
  'ports/a/other.test.ts',
  'ports/b/recipe.sh',
  'docs/b.md',
  'README.md',
  '.github/workflows/ci.yml',
  'tests/other.ts',
];

test('a test depends on what it names and on all shared files, but not on other ports, pages or tests', (t) => {
  const root = temporaryDirectory(t);
  for (const [file, text] of Object.entries(used)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  const files = Object.keys(used);
  assert.deepEqual(
    sourcesOf(root, [...files, ...unused], ['ports/a/a.test.ts'], ['ports/a']),
    files,
  );
});

test('a test that reads a workflow depends on all of them, their actions and their script', (t) => {
  const root = temporaryDirectory(t);
  const files = [
    'a.test.ts',
    '.github/workflows/ci.yml',
    '.github/actions/a/action.yml',
    '.ci/run',
  ];
  for (const text of ["read('.github/workflows/ci.yml')", "copy('.github')"]) {
    writeFileSync(join(root, 'a.test.ts'), text);
    assert.deepEqual([...filesUsedBy(root, [...files, 'README.md'], ['a.test.ts'])], files);
  }
});
