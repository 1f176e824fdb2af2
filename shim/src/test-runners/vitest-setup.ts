/** The set-up file that `forVitest` adds. */
import * as vitest from 'vitest';
import { Connection } from './connection.ts';
import { CONFIGURATION_KEY, RESET_TIMEOUT_MS, TestFile } from './test-file.ts';

const connection = await Connection.open(vitest.inject(CONFIGURATION_KEY));
const file = new TestFile(await connection.lease(), connection);

if (vitest.TestRunner === undefined) {
  // Vitest reads the names of fixtures from this pattern.
  vitest.beforeEach(({ onTestFinished }) => {
    onTestFinished(file.endTest);
    return file.beginTest();
  }, RESET_TIMEOUT_MS);
} else {
  const around = (runTest: () => Promise<void>): Promise<void> =>
    file.beginTest().then(runTest).finally(file.endTest);
  // The function `aroundEach` would run the user's automatic fixtures first, and the reset would undo them.
  const timeout = { [Symbol.for('VITEST_AROUND_TIMEOUT')]: RESET_TIMEOUT_MS };
  vitest.TestRunner.getCurrentSuite().on('aroundEach', Object.assign(around, timeout));
}
