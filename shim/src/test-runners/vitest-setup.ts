/** The set-up file that `forVitest` adds. */
import * as vitest from 'vitest';
import { Connection } from './connection.ts';
import { SetUpCheck } from './set-up-check.ts';
import { CONFIGURATION_KEY, RESET_TIMEOUT_MS, TestFile } from './test-file.ts';

const connection = await Connection.open(vitest.inject(CONFIGURATION_KEY));
const file = new TestFile(await connection.lease(), connection);
SetUpCheck.begin(file.lease);
SetUpCheck.current()?.beginHooks(vitest.beforeAll);

if (vitest.TestRunner === undefined) {
  // Vitest reads the names of fixtures from this pattern.
  vitest.beforeEach(({ onTestFinished, task }) => {
    onTestFinished(() => file.endTest(task.name), RESET_TIMEOUT_MS);
    return file.beginTest(task.name);
  }, RESET_TIMEOUT_MS);
} else {
  const around = (runTest: () => Promise<void>, { task }: vitest.TestContext): Promise<void> =>
    file
      .beginTest(task.name)
      .then(runTest)
      .finally(() => file.endTest(task.name));
  // The function `aroundEach` would run the user's automatic fixtures first, and the reset would undo them.
  const timeout = { [Symbol.for('VITEST_AROUND_TIMEOUT')]: RESET_TIMEOUT_MS };
  vitest.TestRunner.getCurrentSuite().on('aroundEach', Object.assign(around, timeout));
}
