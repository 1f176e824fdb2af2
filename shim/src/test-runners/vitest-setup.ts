/** The set-up file that `forVitest` adds. */
import { beforeEach, inject } from 'vitest';
import { Connection } from './connection.ts';
import { CONFIGURATION_KEY, RESET_TIMEOUT_MS, TestFile } from './test-file.ts';

const connection = await Connection.open(inject(CONFIGURATION_KEY));
const file = new TestFile(await connection.lease(), connection);
// Vitest reads the names of fixtures from this pattern.
beforeEach(({ onTestFinished }) => file.beginTest(onTestFinished), RESET_TIMEOUT_MS);
