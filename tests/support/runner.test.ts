/** The runner, on small parts of node:test and GoogleTest that are written here. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import { root, run, runOk, temporaryDirectory } from '../../sdk/tests/support.ts';
import type { Part } from '../tiers.ts';

interface Run {
  readonly status: number | null;
  /** What follows the line with the time of the whole run. */
  readonly summary: string;
}

async function runParts(...chosen: Part[]): Promise<Run> {
  const script = `import { runParts } from './tests/support/runner.ts';
    process.exitCode = (await runParts(JSON.parse(process.argv[1]))) ? 0 : 1;`;
  // With this variable, Node.js would take the inner run for a part of this one.
  const args = ['-u', 'NODE_TEST_CONTEXT', process.execPath, '--input-type=module', '-e', script];
  const { status, stdout, stderr } = await run('env', [...args, JSON.stringify(chosen)], {
    cwd: root,
  });
  return { status, summary: stdout.split(/^all .*\n/m)[1] ?? stdout + stderr };
}

function nodePart(t: TestContext, name: string, ...sources: string[]): Part {
  const directory = temporaryDirectory(t);
  for (const [i, source] of sources.entries()) {
    const imports = "import { before, suite, test } from 'node:test';";
    writeFileSync(join(directory, `${i}.test.mjs`), `${imports}\n${source}`);
  }
  return { name, kind: 'node', needs: [], files: [join(directory, '*.test.mjs')] };
}

const passing = "test('good', () => {});";

suite('parts of node:test', { concurrency: 2 }, () => {
  test('skipped tests and groups are listed with their reasons', async (t) => {
    const source = `${passing}
      test('early', { skip: 'by option' }, () => {});
      test('late', (t) => t.skip('by call'));
      suite('group', { skip: 'as a whole' }, () => test('inner', () => {}));
      test.todo('planned');`;
    assert.deepEqual(await runParts(nodePart(t, 'some', source)), {
      status: 0,
      summary: `SKIPPED some: early: by option
SKIPPED some: late: by call
SKIPPED some: group: as a whole
SKIPPED some: planned: no reason given
1 passed, 0 failed, 4 skipped
`,
    });
  });

  test('a part that skips everything fails, although another passes', async (t) => {
    const idle = nodePart(t, 'idle', "test('only', { skip: 'why' }, () => {});");
    const { status, summary } = await runParts(nodePart(t, 'fine', passing), idle);
    assert.equal(status, 1);
    assert.match(summary, /^FAILED idle: the part ran no test\n.*\n1 passed, 1 failed, 1 skipped/m);
  });

  test('a file that defines no test, or exits before it, fails', async (t) => {
    const files = nodePart(t, 'some', passing, '', `process.exit(0); ${passing}`);
    const { status, summary } = await runParts(files);
    assert.equal(status, 1);
    assert.match(summary, /The file ran no test.*\n1 passed, 2 failed, 0 skipped/);
  });

  test('a failure outside of any test is reported with its cause', async (t) => {
    const requirements = JSON.stringify(join(import.meta.dirname, 'requirements.ts'));
    const { status, summary } = await runParts(
      nodePart(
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

test('parts of ctest list skipped tests, and fail if they run none', async (t) => {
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
    runParts({ name: 'c++', kind: 'ctest', needs: [], directory: source, tests });

  assert.deepEqual(await only('whole'), {
    status: 0,
    summary: `SKIPPED c++: Some.Skips: 1 < 2
SKIPPED c++: Some.DISABLED_Waits: Disabled
2 passed, 0 failed, 2 skipped
`,
  });
  for (const [tests, expected] of Object.entries({
    single: /^SKIPPED c\+\+: Some.Skips: 1 < 2\nFAILED c\+\+: the part ran no test\n/,
    none: /^FAILED c\+\+: the part ran no test\n/,
    filtered: /^FAILED c\+\+: filtered\n +The program ran no test/,
    failing: /^FAILED c\+\+: failing\n +Failed\n +some.cc:6: Failure\n +Failed\n +the cause\n/,
  })) {
    const { status, summary } = await only(tests);
    assert.equal(status, 1);
    assert.match(summary, expected);
  }
});
