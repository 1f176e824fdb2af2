/** `--pure-sqlite` with Debian's mattn/go-sqlite3. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { assumption } from '../../support/assumption.ts';
import { debian, scratchModule, type GoProject } from './support.ts';
import { namesWith } from './upstream/runs.ts';

const DRIVER = 'github.com/mattn/go-sqlite3';
const COPY = `../${DRIVER}@v1.14.0`;
const EXPECTED = '100 wal keys=0 like=2 glob=2 true\n';

function withDriver(context: TestContext): GoProject {
  const project = scratchModule(context, {
    'go.mod': `module example\ngo 1.26\nrequire ${DRIVER} v1.14.0`,
    'store.go': readFileSync(join(import.meta.dirname, 'sqlite/store.go'), 'utf8'),
    'none.go': '//go:build !cgo\npackage main\nfunc main() {}',
  });
  cpSync(join(debian.GOPATH, 'src', DRIVER), join(project.folder, COPY), { recursive: true });
  return project;
}

test(
  assumption('the C of go-sqlite3 does what our Go does', 'sdk/go/sqlite/preamble.go'),
  (context) => {
    const tags = 'column_metadata fts5 math_functions preupdate_hook trace unlock_notify vtable'
      .split(' ')
      .map((name) => `sqlite_${name}`);
    const output = withDriver(context).go(
      `-C ${COPY} test --pure-sqlite -v -tags ${tags.join()}`,
      1,
    );
    assert.deepEqual([...namesWith('FAIL', output)], ['TestFTS3', 'TestFTS4'], output);
    assert.match(output, /no such module: fts3[^]*no such module: fts4[^]*^FAIL$/m);
    assert.ok(namesWith('PASS', output).size >= 95);
  },
);

test('the driver works from the module cache, in a workspace and from vendor', (context) => {
  const project = withDriver(context);
  project.serve(DRIVER, 'v1.14.0');
  project.go('mod tidy -modcacherw');
  const manifests = () => ['go.mod', 'go.sum'].map((it) => readFileSync(join(project.folder, it)));
  const before = manifests();
  project.env['GOPROXY'] = 'off';
  assert.match(project.go('build'), /^backtab: warning: \S+go-sqlite3 needs cgo.*--pure-sqlite/);
  assert.ok(project.go('run --pure-sqlite .').startsWith(EXPECTED));
  project.go('work init .');
  assert.equal(project.go('run --pure-sqlite -ldflags=-linkmode=external .'), EXPECTED);
  project.env['GOWORK'] = 'off';
  project.go('mod vendor');
  assert.match(project.go('run --pure-sqlite -tags sqlite_foreign_keys .'), /^100 wal keys=1/);
  assert.deepEqual(manifests(), before);
});

test('what cannot work is refused, and errors name the edited file', (context) => {
  const project = withDriver(context);
  project.write({ 'go.work': `go 1.26\nuse .\nuse ${COPY}` });
  assert.match(project.go('build --pure-sqlite -tags icu', 125), /sqlite_icu; build without/);
  assert.match(project.go('install --pure-sqlite example.com/a@v1', 125), /; build a checkout/);
  project.write({ 'wrong.go': '\uFEFF//go:build cgo\r\npackage main\r\nvar _ = unknown' });
  assert.match(project.go('build --pure-sqlite', 1), /wrong\.go:3:9: undefined/);
  project.write({ [`${COPY}/new.go`]: 'package sqlite3\nimport "C"\nvar _ = C.helper()' });
  assert.match(project.go('build --pure-sqlite', 125), /lacks C\.helper .*; use a version/);
});
