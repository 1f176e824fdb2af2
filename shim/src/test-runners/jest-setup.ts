/** The first of `setupFiles` that `forJest` adds. Jest awaits what such a file exports. */
import { Connection } from './connection.ts';
import { CONFIGURATION_KEY, OWNER_VARIABLE, TestFile } from './test-file.ts';

export default async function setUp(): Promise<void> {
  const json: unknown = Reflect.get(globalThis, CONFIGURATION_KEY);
  if (typeof json !== 'string')
    throw new Error(
      "Jest's globals have replaced those of forJest; give yours to forJest in its second argument",
    );
  // cast: `forJest` has written it.
  const given = JSON.parse(json) as object;
  const owner = Number(process.env[OWNER_VARIABLE] ?? process.pid);
  const configuration = JSON.stringify({ ...given, owner });
  const connection = await Connection.open(configuration);
  new TestFile(await connection.lease(), connection);
}
