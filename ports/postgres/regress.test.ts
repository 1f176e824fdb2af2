/** PostgreSQL's own regression suite, run by the native pg_regress against the server in a tab. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { choosePort } from '../../cli/src/host/profile.ts';
import { root, Tool } from '../../tests/e2e/support/tool.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { buildProgram, sourceOf } from '../testing.ts';
import { nobody } from './native.ts';
import { clientPackage, startServer } from './testing.ts';

buildProgram('postgres');
const tool = new Tool(browserSetting());
after(() => tool.dispose());

/** The first column of the README's table of tests that fail. */
function expectedFailures(): string[] {
  const page = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  const section = page.slice(page.indexOf('## Regression tests'));
  return Array.from(section.matchAll(/^\| `([\w.]+)` \|/gm), ([, name = '']) => name).sort();
}

test('all regression tests pass, except those in the README', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'postgres-regress-'));
  t.after(() => rmSync(directory, { recursive: true }));
  cpSync(join(root, await sourceOf('postgres'), 'src/test/regress'), directory, {
    recursive: true,
  });
  for (const program of ['bin/psql', 'lib/pgxs/src/test/regress/pg_regress']) {
    cpSync(join(clientPackage(), program), join(directory, program.replace(/.*\//, '')));
  }
  mkdirSync(join(directory, 'results'));
  const isRoot = process.getuid?.() === 0;
  if (isRoot) execFileSync('chown', ['-R', `${nobody}:${nobody}`, directory]);

  // The tests have the server read and write files in their own directory.
  const flags = ['data', 'results'].map(
    (name) => `--dir=${directory}/${name}=${directory}/${name}`,
  );
  const port = await choosePort();
  // Without fsync, as in PostgreSQL's own `make check`.
  const server = await startServer(tool, port, { flags, args: ['-F'] });
  const options = [
    ...['--bindir=.', '--dlpath=/usr/lib/postgresql', '--schedule=parallel_schedule'],
    ...['--host=127.0.0.1', `--port=${port}`, '--user=postgres'],
  ];
  const regress = spawn('./pg_regress', options, {
    cwd: directory,
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'pipe', 'inherit'],
    ...(isRoot && { uid: nobody, gid: nobody }),
  });
  const [report] = await Promise.all([text(regress.stdout), once(regress, 'exit')]);

  const summary = /(All \d+ tests passed|\d+ of \d+ tests failed)/.exec(report)?.[1];
  assert.ok(summary !== undefined, report);
  t.diagnostic(summary);
  const failed = Array.from(report.matchAll(/(\S+) +\.\.\. (?!ok)/g), ([, name = '']) => name).sort(
    (a, b) => (a < b ? -1 : 1),
  );
  const differences = failed.length === 0 ? '' : readFileSync(join(directory, 'regression.diffs'));
  assert.deepEqual(failed, expectedFailures(), `${report}${differences.toString()}`);
  assert.doesNotMatch(server.stderr, /terminating any other active server processes/);
});
