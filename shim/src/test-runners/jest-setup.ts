/** The first of `setupFiles` that `forJest` adds. Jest awaits what such a file exports. */
import { Connection } from './connection.ts';
import { isGuardOff, REPLACED } from './guard/guard.ts';
import { SetUpCheck } from './set-up-check.ts';
import { CONFIGURATION_KEY, OWNER_VARIABLE, TestFile, withOwner } from './test-file.ts';

export default async function setUp(): Promise<void> {
  const json: unknown = Reflect.get(globalThis, CONFIGURATION_KEY);
  if (typeof json !== 'string')
    throw new Error(
      "Jest's globals have replaced those of forJest; give yours to forJest in its second argument",
    );
  // The guard leaves one of two variables, unless it has not found Jest's runner or another one is in use.
  if (!(REPLACED in process.env) && !isGuardOff(process.env) && !isGuardOff(globalThis))
    process.stderr.write(
      "backtab: this Jest or its runner is not guarded, so a test without forJest's set-up files keeps your own " +
        "variables and database; use a tested version with its default runner, or accept that with globals: { BACKTAB_TEST_GUARD: 'off' }\n",
    );
  const owner = Number(process.env[OWNER_VARIABLE] ?? process.pid);
  const connection = await Connection.open(withOwner(json, owner));
  const file = new TestFile(await connection.lease(), connection);
  SetUpCheck.begin(file.lease);
}
