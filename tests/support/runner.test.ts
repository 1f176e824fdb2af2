/** The runner, on small groups of node:test and GoogleTest that are written here. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import { isRunning } from '../../site/process-tree.ts';
import { run, runOk, temporaryDirectory } from './sdk.ts';
import { until } from './until.ts';
import type { Group, NodeGroup } from './group.ts';

interface Run {
  readonly status: number | null;
  /** What follows the line with the time of the whole run. */
  readonly summary: string;
}

/** Runs groups on two slots. The output goes to the file `log`, which their tests can read. */
async function runIn(cwd: string, chosen: Group[], hooks = '{}'): Promise<Run> {
  const script = `import { runGroups } from '${import.meta.resolve('./runner.ts')}';
    import { printSummary } from '${import.meta.resolve('./summary.ts')}';
    process.exitCode = printSummary(await runGroups(${JSON.stringify(chosen)}, ${hooks})) ? 0 : 1;`;
  // With the first variable, Node.js would take the inner run for a group of this one.
  const env = {
    NODE_TEST_CONTEXT: undefined,
    BACKTAB_NO_BUILD: undefined,
    BACKTAB_DEBIAN_SNAPSHOT: undefined,
    BACKTAB_TEST_JOBS: '2',
  };
  const command = [process.execPath, '--input-type=module', '-e', script];
  const { status } = await run('sh', ['-c', '"$@" >log 2>&1', 'sh', ...command], { cwd, env });
  const log = readFileSync(join(cwd, 'log'), 'utf8');
  return { status, summary: log.split(/^all .*\n/m)[1] ?? log };
}

const runGroups = (t: TestContext, ...chosen: Group[]): Promise<Run> =>
  runIn(temporaryDirectory(t), chosen);

const prelude = `import assert from 'node:assert';
  import fs from 'node:fs';
  import { before, suite, test } from 'node:test';
  const log = () => fs.readFileSync('log', 'utf8');
  async function until(holds) { while (!holds()) await new Promise((go) => setTimeout(go, 20)); }`;

const common = { level: 'more', guards: [], needs: [] } as const;

function nodeGroup(t: TestContext, name: string, ...sources: string[]): NodeGroup {
  const directory = temporaryDirectory(t);
  const files = sources.map((source, i) => {
    const file = join(directory, `${i}.test.mjs`);
    writeFileSync(file, `${prelude}\n${source}`);
    return file;
  });
  return { ...common, name, kind: 'node', files, timeoutMinutes: 2 };
}

const passing = "test('good', () => {});";

suite('groups of node:test', () => {
  test('the versions that tests report are in the outcome', async (t) => {
    const source = `import { reportTool } from '${import.meta.resolve('./tools.ts')}';
      test('good', (t) => { t.diagnostic('other'); reportTool(t, 'Go', 'go version go1.27.3 linux/amd64'); });`;
    const cwd = temporaryDirectory(t);
    const hooks = '{ record: (_, { tally }) => console.log(`tools: ${tally.tools}.`) }';
    await runIn(cwd, [nodeGroup(t, 'some', source)], hooks);
    assert.match(readFileSync(join(cwd, 'log'), 'utf8'), /^tools: Go 1\.27\.3\.$/m);
  });

  for (const signal of ['SIGINT', 'SIGTERM']) {
    test(`${signal} ends what a test has started, also an orphan in its own session`, async (t) => {
      const source = `import { execFileSync } from 'node:child_process';
        test('interrupted', async () => {
          execFileSync('sh', ['-c', 'setsid -f sh -c "echo \\$\\$ >orphan; exec sleep 600" >&- 2>&-']);
          await until(() => fs.existsSync('orphan') && fs.readFileSync('orphan', 'utf8') !== '');
          fs.writeFileSync('test', String(process.pid));
          // As with Ctrl-C, the reaper of orphans can die before the runner has the signal.
          const parentOf = (pid) => +fs.readFileSync('/proc/' + pid + '/stat', 'utf8').split(') ')[1].split(' ')[1];
          let reaper = process.pid;
          while (fs.readFileSync('/proc/' + reaper + '/comm', 'utf8') !== 'tini\\n') reaper = parentOf(reaper);
          process.kill(reaper, 'SIGKILL');
          process.kill(Number(process.env.RUNNER), '${signal}');
          await until(() => false);
        });`;
      const cwd = temporaryDirectory(t);
      const hooks = '{ recall() { process.env.RUNNER = process.pid; } }';
      const { status } = await runIn(cwd, [nodeGroup(t, 'some', source)], hooks);
      assert.equal(status, signal === 'SIGINT' ? 130 : 143);
      for (const file of ['orphan', 'test']) {
        const pid = Number(readFileSync(join(cwd, file), 'utf8'));
        await until(`the ${file} has ended`, () => !isRunning(pid));
      }
    });
  }

  test('skipped tests and groups are listed with their reasons', async (t) => {
    const source = `${passing}
      test('early', { skip: 'by option' }, () => {});
      test('late', (t) => t.skip('by call'));
      suite('group', { skip: 'as a whole' }, () => test('inner', () => {}));
      test.todo('planned');`;
    assert.deepEqual(await runGroups(t, nodeGroup(t, 'some', source)), {
      status: 0,
      summary: `SKIPPED some: early: by option
SKIPPED some: late: by call
SKIPPED some: group: as a whole
SKIPPED some: planned: no reason given
1 passed, 0 failed, 4 skipped
`,
    });
  });

  test("a group's directories come before the PATH that the runner has when the job starts", async (t) => {
    const source = `test('path', () => assert.match(process.env.PATH, /^\\/own:\\/late:./));`;
    const group = { ...nodeGroup(t, 'some', source), path: ['/own'] };
    const hooks = "{ recall() { process.env.PATH = '/late:' + process.env.PATH; } }";
    const { summary } = await runIn(temporaryDirectory(t), [group], hooks);
    assert.equal(summary, '1 passed, 0 failed, 0 skipped\n');
  });

  test('slower tests are left out by a part of their name, which has to exist', async (t) => {
    const source = `${passing}
      test('slow (-O2) a/b', () => {});
      suite('outer', () => { test('inner', (t) => t.test('slow too', () => {})); });`;
    const group = nodeGroup(t, 'some', source);
    const names = (...parts: string[]) => ({ [group.files.join()]: parts });
    const summaryOf = async (more: Partial<NodeGroup>) =>
      (await runGroups(t, { ...group, ...more })).summary;
    assert.match(await summaryOf({ without: names('(-O2) a/b', 'w too') }), /^2 passed, 0 failed/);
    assert.match(await summaryOf({ adds: names('w too') }), /^4 passed, 0 failed/);
    assert.match(await summaryOf({ adds: names('gone') }), /^FAILED some: gone\n.*No test/);
  });

  test('a group that skips everything fails, although another passes', async (t) => {
    const idle = nodeGroup(t, 'idle', "test('only', { skip: 'why' }, () => {});");
    const { status, summary } = await runGroups(t, nodeGroup(t, 'fine', passing), idle);
    assert.equal(status, 1);
    assert.match(
      summary,
      /^FAILED idle: the group ran no test\n.*\n1 passed, 1 failed, 1 skipped/m,
    );
  });

  test('a file that defines no test, or exits before it, fails', async (t) => {
    const files = nodeGroup(t, 'some', passing, '', `process.exit(0); ${passing}`);
    const { status, summary } = await runGroups(t, files);
    assert.equal(status, 1);
    assert.match(summary, /The file ran no test.*\n1 passed, 2 failed, 0 skipped/);
  });

  test('a failure outside of any test is reported with its cause', async (t) => {
    const requirements = JSON.stringify(join(import.meta.dirname, 'requirements.ts'));
    const { status, summary } = await runGroups(
      t,
      nodeGroup(
        t,
        'some',
        `suite('a', () => { before(() => { throw new Error('in a hook'); }); ${passing} });`,
        "suite('b', () => { throw new Error('in a group'); });",
        `(await import(${requirements})).requireProgram('no-such-tool', 'its-package');`,
      ),
    );
    assert.equal(status, 1);
    for (const cause of [/in a hook/, /in a group/, /needs no-such-tool .* Debian's its-package/]) {
      assert.match(summary, cause);
    }
  });
});

test('builds come before all tests, and one that fails stops only its groups', async (t) => {
  const cwd = temporaryDirectory(t);
  const rules = 'wasm:; echo "once$$BACKTAB_NO_BUILD" >>built\nnative:; echo the cause; false';
  writeFileSync(join(cwd, 'Makefile'), rules);
  const source = `test('built', () => {
    assert.equal(fs.readFileSync('built', 'utf8'), 'once\\n');
    assert.equal(process.env.BACKTAB_NO_BUILD, '1');
    assert.equal(process.env.BACKTAB_DEBIAN_SNAPSHOT, 'no');
  });`;
  const { summary } = await runIn(cwd, [
    nodeGroup(t, 'first', source),
    { ...nodeGroup(t, 'broken', passing), needs: ['wasm', 'native'] },
    { ...nodeGroup(t, 'last', source), needs: ['wasm'] },
  ]);
  assert.match(summary, /^FAILED broken: make native\n[^]*the cause\n[^]*^2 passed, 1 failed/m);
});

test('the longest files fill the slots, and a shorter one waits for a free slot', async (t) => {
  const cwd = temporaryDirectory(t);
  const meets = (name: string): string => `test('meets the others', async () => {
    fs.writeFileSync('${name}', '');
    await until(() => ['a', 'b', 'c'].every(fs.existsSync));
  });`;
  const { summary } = await runIn(cwd, [
    nodeGroup(t, 'short', "test('follows', () => assert.match(log(), /1 passed/));"),
    { ...nodeGroup(t, 'busy', meets('a')), seconds: 60 },
    { ...nodeGroup(t, 'waiting', meets('b'), meets('c')), seconds: 30, cores: 0.5 },
  ]);
  assert.equal(summary, '4 passed, 0 failed, 0 skipped\n');
  const times = readFileSync(join(cwd, 'build/test-times.tsv'), 'utf8');
  assert.match(times, /^(\w+\t.+\.test\.mjs\t[\d.]+\t[\d.]+\n){4}$/);
});

test('a failure is printed with its cause while its file still runs', async (t) => {
  const source = `test('bad', () => { throw new Error('the cause'); });
    test('reads it', () => until(() => /FAILED: bad.*\\n.*the cause/.test(log())));`;
  assert.match((await runGroups(t, nodeGroup(t, 'some', source))).summary, /^1 passed, 1 failed/m);
});

test('a job that does not end is killed, and fails', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'Makefile'), 'hang:; sleep infinity');
  const { summary } = await runIn(cwd, [
    { ...common, name: 'some', kind: 'make', args: ['hang'], timeoutMinutes: 0.01 },
  ]);
  assert.match(summary, /^FAILED some: make hang\n +killed after 0.02 minutes/);
});

test('a recalled file does not run, and only a file that passed is recorded', async (t) => {
  const cwd = temporaryDirectory(t);
  const hooks = `{
    recall: ({ file }) => file.endsWith('0.test.mjs')
      ? { tally: { passed: 7, skipped: [], failures: [] }, wallSeconds: 1, cpuSeconds: 1 }
      : undefined,
    record: ({ file }) => console.log('recorded', file.split('/').pop()),
  }`;
  const { summary } = await runIn(
    cwd,
    [nodeGroup(t, 'some', 'throw 0', 'throw 1', passing)],
    hooks,
  );
  assert.match(summary, /^8 passed, 1 failed/m);
  const log = readFileSync(join(cwd, 'log'), 'utf8');
  assert.deepEqual(log.match(/^recorded .*/gm), ['recorded 2.test.mjs']);
});

test('groups of ctest list skipped tests, and fail if they run none', async (t) => {
  const source = temporaryDirectory(t);
  writeFileSync(
    join(source, 'some.cc'),
    `#include <gtest/gtest.h>
    TEST(Some, Talks) { puts(std::string(5000, '.').c_str()); }
    TEST(Some, Passes) {}
    TEST(Some, Skips) { GTEST_SKIP() << "1 < 2"; }
    TEST(Some, DISABLED_Waits) {}
    TEST(Other, Fails) { FAIL() << "the cause"; }`,
  );
  await runOk('g++', ['some.cc', '-lgtest_main', '-lgtest', '-o', 'some'], { cwd: source });
  // The second is what gtest_discover_tests writes.
  writeFileSync(
    join(source, 'CTestTestfile.cmake'),
    `add_test(whole ${source}/some --gtest_filter=-*.Fails)
    add_test(single ${source}/some --gtest_filter=Some.Skips)
    set_tests_properties(single PROPERTIES SKIP_REGULAR_EXPRESSION [=[\\[  SKIPPED \\]]=])
    add_test(filtered ${source}/some --gtest_filter=None)
    add_test(failing ${source}/some --gtest_filter=*.Talks:*.Fails)`,
  );
  const only = (tests: string): Promise<Run> =>
    runGroups(t, { ...common, name: 'c++', kind: 'ctest', directory: source, tests });

  assert.deepEqual(await only('whole'), {
    status: 0,
    summary: `SKIPPED c++: Some.Skips: 1 < 2
SKIPPED c++: Some.DISABLED_Waits: Disabled
2 passed, 0 failed, 2 skipped
`,
  });
  for (const [tests, expected] of Object.entries({
    single: /^SKIPPED c\+\+: Some.Skips: 1 < 2\nFAILED c\+\+: the group ran no test\n/,
    none: /^FAILED c\+\+: the group ran no test\n/,
    filtered: /^FAILED c\+\+: filtered\n +The program ran no test/,
    failing: /^FAILED c\+\+: failing\n +Failed\n +some.cc:6: Failure\n +Failed\n +the cause\n/,
  })) {
    const { status, summary } = await only(tests);
    assert.equal(status, 1);
    assert.match(summary, expected);
  }
});
