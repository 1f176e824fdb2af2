/** The first of `setupFiles` that `forJest` adds. Jest awaits what such a file exports. */
import { Connection } from './connection.ts';
import { CONFIGURATION_KEY, TestFile } from './test-file.ts';

export default async function setUp(): Promise<void> {
  const configuration = String(Reflect.get(globalThis, CONFIGURATION_KEY));
  const connection = await Connection.open(configuration);
  new TestFile(await connection.lease(), connection);
}
