/** The suite `test-suites`: what whole test runs cost with PostgreSQL, beside a server on Linux. */
import { execFileSync } from 'node:child_process';
import { choosePort } from '../../cli/src/browser/host/profile.ts';
import { startPostgres } from '../../ports/postgres/tests/native.ts';
import { Clients } from '../../ports/postgres/tests/testing.ts';
import { TESTS_BASELINE } from '../../release/previous.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { root } from '../../tests/support/tool.ts';
import { report, type Row, type Unit } from '../support/rows.ts';
import { costOf, type Cost } from './cost.ts';
import { EARLIER_FIXTURE, earlierProject } from './earlier.ts';
import { measureOneTest, runners } from './one-test.ts';
import { installIn, type Suite } from './project.ts';
import { pytestSuite } from './pytest.ts';
import { measureResets, RESETS } from './resets.ts';
import { vitestSuite } from './vitest.ts';

/** Makes a suite for the server on Linux at this URL, or else for backtab. */
type SuiteFor = (server?: string) => Suite;

execFileSync('sdk/setup.sh', ['postgres', 'python'], { cwd: root, stdio: 'inherit' });
using project = new ServerProject();
await installIn(project);
using earlier = await earlierProject();

/** backtab keeps its data in memory and asks for no password, so this server does the least it can. */
async function costOnLinux(suiteFor: SuiteFor, parent: string): Promise<Cost> {
  const port = await choosePort();
  const server = await startPostgres(port, 'secret', ['--auth=trust'], parent);
  try {
    const admin = new Clients(port, 'user=tester');
    for (const setting of ['fsync', 'synchronous_commit', 'full_page_writes'])
      await admin.query(`alter system set ${setting} = off`);
    await admin.query('select pg_reload_conf()');
    return await costOf(project, suiteFor(`postgres://tester@127.0.0.1:${port}`), server.pid);
  } finally {
    await server.stop();
  }
}

function add(what: string, unit: Unit, value: number, baseline?: Row['baseline']): void {
  report({
    table: 'test-suites',
    where: 'Node.js',
    what,
    unit,
    value,
    ...(baseline && { baseline }),
  });
}

const RELEASE = `Release ${TESTS_BASELINE}`;

/** The same suite for the earlier release. */
function asEarlier(suite: Suite): Suite {
  const fixture = suite.files['conftest.py'] && { 'conftest.py': EARLIER_FIXTURE };
  return { ...suite, files: { ...suite.files, ...fixture } };
}

async function compare(what: string, suiteFor: SuiteFor, onTmpfs?: SuiteFor): Promise<void> {
  const ours = await costOf(project, suiteFor());
  const before = await costOf(earlier, asEarlier(suiteFor()));
  const linux = await costOnLinux(suiteFor, '/var/tmp');
  add(what, 's', ours.seconds, { name: 'Linux', value: linux.seconds });
  if (onTmpfs) {
    const { seconds } = await costOnLinux(onTmpfs, '/dev/shm');
    add(what, 's', ours.seconds, { name: 'Linux, on tmpfs', value: seconds });
  }
  add(what, 'CPU s', ours.cpuSeconds, { name: 'Linux', value: linux.cpuSeconds });
  add(what, 'CPU s', ours.cpuSeconds, { name: RELEASE, value: before.cpuSeconds });
  add(what, 'MiB', ours.peakMiB, { name: 'Linux', value: linux.peakMiB });
}

for (const [name, runner] of Object.entries(runners)) {
  const seconds = measureOneTest(project, earlier, runner);
  const baseline = { name: RELEASE, value: seconds.earlier };
  add(`${name}: one test, with \`reuse\``, 'CPU s', seconds.reuse, baseline);
  add(`${name}: one test`, 'CPU s', seconds.plain, baseline);
}
await compare('Vitest: 300 tests, a database each', vitestSuite);
await compare(
  'pytest: 300 tests, a database each',
  (url) => pytestSuite(300, 'database', url),
  (url) => pytestSuite(300, 'database', url, 'file_copy'),
);
await compare('pytest: 30 tests, a database each', (url) => pytestSuite(30, 'database', url));
await compare('pytest: 300 tests that never reset', (url) => pytestSuite(300, 'rollback', url));
const { poolMiB, plainMs, seededMs } = await measureResets(project);
add(`Resident memory of the pool with one worker, after ${RESETS} resets`, 'MiB', poolMiB);
add('The wait for a reset after `seed`', 'ms', seededMs, { name: 'Without', value: plainMs });
