import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readCTestResults } from './ctest.ts';

test('results of ctest say which tests failed, how and why', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'ctest-'));
  t.after(() => {
    rmSync(directory, { recursive: true });
  });
  writeFileSync(
    join(directory, 'CMakeLists.txt'),
    `cmake_minimum_required(VERSION 3.25)
    project(tests NONE)
    enable_testing()
    add_test(NAME good COMMAND true)
    add_test(NAME many COMMAND printf "[  PASSED  ] 7 tests.\\n")
    add_test(NAME "Bad<int>.Sum" COMMAND printf "[ RUN      ] x\\\\na.cc:3: Failure\\\\n1 < 2 && \\"3\\"\\\\n")
    set_tests_properties("Bad<int>.Sum" PROPERTIES WILL_FAIL ON)
    add_test(NAME crash COMMAND sh -c "kill -SEGV $$")
    add_test(NAME left-out COMMAND true)
    set_tests_properties(left-out PROPERTIES DISABLED ON)
    add_test(NAME missing COMMAND /none/such)`,
  );
  const build = join(directory, 'build');
  execFileSync('cmake', ['-S', directory, '-B', build], { stdio: 'ignore' });
  const report = join(directory, 'report.xml');
  const { stdout } = spawnSync('ctest', ['--test-dir', build, '--output-junit', report], {
    encoding: 'utf8',
  });
  assert.deepEqual(readCTestResults(stdout, readFileSync(report, 'utf8')), {
    passed: 8,
    skipped: [{ test: 'left-out', reason: 'Disabled' }],
    failures: [
      { test: 'Bad<int>.Sum', message: 'Failed\na.cc:3: Failure\n1 < 2 && "3"' },
      { test: 'crash', message: 'SEGFAULT' },
      { test: 'missing', message: 'Not Run\nUnable to find executable: /none/such' },
    ],
  });
});
