/** The last set-up file of Vitest and Jest, for the option `strict`. Its error keeps the test file from loading. */
import { mainRealm } from '../nodejs/globals.ts';
import { currentFile } from './test-file.ts';
import { refuseLateStrays } from './variables/late-strays.ts';

// In Jest, `process.loadEnvFile` changes only the real variables, which a test's commands get.
for (const env of new Set([process.env, mainRealm.process.env]))
  refuseLateStrays(currentFile().lease, env);
