/** The CPU time of a run with one test and 40 small migrations, beside an earlier release. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { ServerProject } from '../../release/servers/packed.ts';
import { median } from '../support/report.ts';
import { EARLIER_FIXTURE } from './earlier.ts';
import { PACKAGE, writeFolder, type Files } from './project.ts';
import { fixtureOfGuide, pytestFile } from './pytest.ts';
import { OWN_DATABASE, TEST_BODY } from './vitest.ts';

const ROUNDS = 5;

/** Adopts the detached pool, so that its time counts to the end. 36 is `PR_SET_CHILD_SUBREAPER`. */
const MEASURE = `import contextlib, ctypes, os, subprocess, sys
ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)
subprocess.run(sys.argv[1:], stdout=sys.stderr, check=True)
with contextlib.suppress(ChildProcessError):
    while True: os.wait()
print(sum(os.times()[2:4]))`;

const migrations = Object.fromEntries(
  Array.from({ length: 40 }, (_, index) => [
    `migrations/${index + 1}_table.sql`,
    `create table t${index}(id serial primary key, name text, n int); create index on t${index}(name);`,
  ]),
);

/** `earlier` is the earlier release, and `plain` this one without `reuse`. */
type Side = 'earlier' | 'plain' | 'reuse';

const serversOf = (side: Side): string =>
  JSON.stringify({
    [PACKAGE]: { migrations: 'migrations', ...(side === 'reuse' && { reuse: true }) },
  });

const testFiles = (runner: string): Files => ({
  'database.mjs': OWN_DATABASE,
  'one.test.mjs': `import { test } from '${runner}';\n${TEST_BODY}\ntest('one', () => body(0));`,
});

/** For each runner, a side's files and the arguments of Node.js. */
export const runners: Record<string, (side: Side) => [Files, string[]]> = {
  'node:test': (side) => [
    {
      ...testFiles('node:test'),
      'servers.mjs': `import { forNodeTest } from 'backtab/test'; forNodeTest(${serversOf(side)});`,
    },
    ['--test', '--import', './servers.mjs'],
  ],
  Vitest: (side) => [
    {
      ...testFiles('vitest'),
      'vitest.config.mjs': `import { forVitest } from 'backtab/test';
        export default { plugins: [forVitest(${serversOf(side)})], test: { testTimeout: 60_000 } };`,
    },
    ['../node_modules/vitest/vitest.mjs', 'run'],
  ],
  pytest: (side) => [
    {
      'test_one.py': pytestFile(1, 'database'),
      'conftest.py': side === 'earlier' ? EARLIER_FIXTURE : fixtureOfGuide(),
    },
    [
      ...[
        '../node_modules/backtab/backtab',
        'with',
        PACKAGE,
        'scheme=postgresql',
        'migrations=migrations',
      ],
      ...(side === 'reuse' ? ['reuse=true'] : []),
      ...['--', '/usr/bin/python3', '-m', 'pytest', '-q'],
    ],
  ],
};

/** Returns the median CPU seconds of each side, which take turns. A first round fills the caches. */
export function measureOneTest(
  project: ServerProject,
  earlierProject: ServerProject,
  runner: (typeof runners)[string],
): Record<Side, number> {
  const env = { ...process.env, XDG_CACHE_HOME: join(project.directory, 'cache') };
  const sides = (['earlier', 'plain', 'reuse'] as const).map((side) => {
    const [files, args] = runner(side);
    const cwd = writeFolder(side === 'earlier' ? earlierProject : project, {
      ...migrations,
      ...files,
    });
    return { cwd, args, seconds: new Array<number>() };
  });
  for (let round = 0; round <= ROUNDS; round++) {
    for (const { cwd, args, seconds } of sides) {
      const printed = execFileSync('/usr/bin/python3', ['-c', MEASURE, process.execPath, ...args], {
        cwd,
        env,
        stdio: 'pipe',
      });
      if (round > 0) seconds.push(Number(printed));
    }
  }
  const [earlier = 0, plain = 0, reuse = 0] = sides.map(({ seconds }) => median(seconds));
  return { earlier, plain, reuse };
}
