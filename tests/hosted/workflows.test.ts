/** The hosted workflows' jobs, on a small repository in which a script stands in for the tests. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { DebianServer } from '../../sdk/tests/debian-server.ts';
import { root, runOk, temporaryDirectory } from '../support/sdk.ts';
import { runJob, type Run } from './job.ts';
import { expand, findJob, githubContext, type Event } from './workflows.ts';

const NEW_BRANCH = '0'.repeat(40);

/** Prints what the tests need of the clone. */
const REPORT = `#!/bin/sh -e
echo "first commit: $(git log --max-parents=0 --format=%s)"
if base=$(git merge-base HEAD "$BACKTAB_BASE" 2>/dev/null); then
  echo changed: $(git diff --name-only "$base")
else
  echo changed: unknown
fi
`;

/** A repository with the real workflows, whose first commit has these further files. */
async function repository(t: TestContext, files: Record<string, string>, copied: string[] = []) {
  const directory = temporaryDirectory(t);
  const source = join(directory, 'source');
  for (const path of ['.github', ...copied])
    cpSync(join(root, path), join(source, path), { recursive: true });
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  const git = async (...args: string[]) =>
    (await runOk('git', [...identity, ...args], { cwd: source })).stdout.trim();
  async function commit(subject: string, added = { [subject]: '' }): Promise<string> {
    for (const [file, text] of Object.entries(added)) {
      mkdirSync(dirname(join(source, file)), { recursive: true });
      writeFileSync(join(source, file), text, { mode: 0o755 });
    }
    await git('add', '--all');
    await git('commit', '--message', subject);
    return await git('rev-parse', 'HEAD');
  }
  await git('init', '--initial-branch=main');
  const first = await commit('release', files);
  const run = (job: string, event: Event, more: Partial<Run>) =>
    runJob(job, { source, directory, event, isQuiet: true, ...more });
  return { directory, git, commit, first, run };
}

test('the tests get the whole history, and the base of each kind of change', async (t) => {
  const { git, commit, first, run } = await repository(t, {
    '.ci/run': REPORT,
    Makefile: '.PHONY: release\nrelease:\n\t@.ci/run\n',
    'build/dist': '',
    'release/try-packages.ts': '',
    'verified.json': '',
  });
  const more = {
    skip: /apt-get|native-tools|prepare-runner|download-locked|make dist/,
    matrix: { part: 'core' },
  };
  const expect = async (changed: string, event: Event) =>
    assert.match(
      await run('test', event, more),
      new RegExp(`^first commit: release\\nchanged: ${changed}$`, 'm'),
    );
  const [main, topic] = ['refs/heads/main', 'refs/heads/topic'];
  await commit('a');
  const dropped = await commit('dropped');
  await git('reset', '--hard', 'HEAD^');
  const b = await commit('b');

  await t.test('a push of several commits', () =>
    expect('a b', { ref: main, sha: b, before: first }),
  );
  await t.test('a force push, whose base is lost', () =>
    expect('unknown', { ref: main, sha: b, before: dropped }),
  );
  await t.test('a part of a release', async () => {
    assert.match(await run('part', { ref: main, sha: b }, more), /^first commit: release$/m);
  });

  await git('switch', '--create', 'topic');
  const [c, d] = [await commit('c'), await commit('d')];
  await git('switch', 'main');
  await commit('later');
  await t.test('a new branch', () => expect('c', { ref: topic, sha: c, before: NEW_BRANCH }));
  await t.test('a push that cancels the run of the previous one', () =>
    expect('c d', { ref: topic, sha: d, before: c }),
  );

  await git('switch', '--create', 'stable');
  await commit('fix');
  await git('switch', '--detach');
  await git('merge', '--no-edit', 'topic');
  await git('update-ref', 'refs/pull/1/merge', 'HEAD');
  const sha = await git('rev-parse', 'HEAD');
  await t.test('a pull request', () =>
    expect('c d', { ref: 'refs/pull/1/merge', sha, before: c, target: 'stable' }),
  );
});

test('a later push cancels a run on any branch but the default one', () => {
  const group = findJob(root, 'test').workflow.concurrency?.group ?? '';
  const groupOf = (ref: string, runId: number) =>
    expand(group, { github: githubContext({ ref, sha: `${runId}` }, runId) });
  assert.notEqual(groupOf('refs/heads/main', 1), groupOf('refs/heads/main', 2));
  assert.equal(groupOf('refs/heads/topic', 1), groupOf('refs/heads/topic', 2));
  assert.notEqual(groupOf('refs/heads/topic', 1), groupOf('refs/heads/other', 2));
});

test('a release gets replaced files from the archive, and asks for each only once', async (t) => {
  const server = await new DebianServer().start(t);
  // Each file contains its name.
  const [served, replaced, late] = ['a_1.orig.tar.gz', 'b_1.orig.tar.gz', 'c_1.orig.tar.gz'];
  const locked = [late, replaced, served].map((file) => [
    `sid/source/${file[0]}`,
    { [`pool/main/${file}`]: hash('sha256', file) },
  ]);
  const lock = { 'builder/sources.lock.json': JSON.stringify(Object.fromEntries(locked)) };
  const sources = ['.gitignore', 'builder', 'package.json', 'shim/src'];
  const { directory, first, run } = await repository(t, lock, sources);
  server.files.set(`/debian/pool/main/${served}`, served);
  server.archive(replaced, '1-1', replaced);
  const download = () =>
    run(
      'downloads',
      { ref: 'refs/heads/main', sha: first },
      {
        skip: /apt-get/,
        vars: { BACKTAB_DEBIAN_SNAPSHOT: `${server.url}/snapshot` },
        prefix: [
          `PATH=${dirname(process.execPath)}:${process.env['PATH']}`,
          `XDG_CACHE_HOME=${directory}`,
          'BACKTAB_STORE=',
          `BACKTAB_DEBIAN_MIRROR=${server.url}/debian`,
        ],
      },
    );

  await assert.rejects(download, /c_1.orig.tar.gz could not be .* no such file.*\n.* 2 of the 3 /);
  const requests: string[] = [];
  server.intercept = (path) => requests.push(path) < 0;
  server.archive(late, '1-1', late);
  assert.match(await download(), / 3 of the 3 /);
  assert.deepEqual(
    requests.filter((path) => /\/[ab][_/]/.test(path)),
    [],
  );
  requests.length = 0;
  assert.match(await download(), / 3 of the 3 /);
  assert.deepEqual(requests, []);
});
