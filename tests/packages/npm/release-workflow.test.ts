/** The hosted workflow's packages, as far as they can be checked without its host. */
import assert from 'node:assert/strict';
import { delimiter, dirname, join } from 'node:path';
import { test } from 'node:test';
import { root, toolchain } from '../../../builder/checkout.ts';
import { DebianServer } from '../../../sdk/tests/debian-server.ts';
import { lastPush, runJob } from '../../hosted/job.ts';
import { useCompiler } from '../../support/languages.ts';
import { likeMacOs } from '../../support/other-systems.ts';
import { runOk, temporaryDirectory } from '../../support/sdk.ts';

test('actionlint accepts the workflows', async () => {
  await runOk(join(toolchain, 'actionlint/bin/actionlint'), [
    join(root, '.github/workflows/ci.yml'),
    join(root, '.github/workflows/release.yml'),
  ]);
});

const WRAPPERS = ['env', 'make', 'configure', 'cmake', 'meson', 'cargo', 'go'];

/** The commands that prepare a runner, and the tests, which other groups run. */
const skip = /apt-get|brew |native-tools|prepare-runner|download-locked|\.ci\/run/;

test("the last commit's jobs build the packages in a clone, and use them", async (t) => {
  process.env['PATH'] = [dirname(process.execPath), process.env['PATH']].join(delimiter);
  const directory = temporaryDirectory(t);
  const run = { source: root, event: await lastPush(root), directory, skip, isQuiet: true };
  const ofThisCheckout = ['BACKTAB_INSTALLED', 'BACKTAB_TOOLCHAIN', 'MAKEFLAGS'];
  await runJob('test', { ...run, prefix: ofThisCheckout.map((name) => `--unset=${name}`) });

  // The other jobs' runners have no store, no cache of npm, and no files of Debian.
  const { url } = await new DebianServer().start(t);
  const bare = (name: string) => [
    'BACKTAB_STORE=',
    `XDG_CACHE_HOME=${join(directory, 'caches', name)}`,
    `npm_config_cache=${join(directory, 'caches', name, 'npm')}`,
    `BACKTAB_DEBIAN_MIRROR=${url}/debian`,
  ];
  await t.test('packages', async () => {
    assert.match(await runJob('packages', { ...run, prefix: bare('npm') }), /^The packages work/);
  });
  useCompiler('rust');
  useCompiler('go');
  const { PATH, OSTYPE } = likeMacOs(t);
  // Redis locks its disk with calls of the real system, so Node.js keeps its platform.
  const systems = { Linux: [], 'the stand-in for macOS': [`PATH=${PATH}`, `OSTYPE=${OSTYPE}`] };
  for (const [index, [system, variables]] of Object.entries(systems).entries()) {
    await t.test(`wrappers, on ${system}`, async () => {
      const prefix = [...bare(`${index}`), ...variables];
      const lines = (await runJob('wrappers', { ...run, prefix })).split('\n');
      for (const name of WRAPPERS) assert(lines.includes(`ok ${name}`), name);
    });
  }
});
