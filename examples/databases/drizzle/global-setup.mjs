import { execSync } from 'node:child_process';
import { start } from '@backtab/postgres-18';

export default async function globalSetup() {
  await using server = await start({ init: 'CREATE EXTENSION vector' });
  execSync(`drizzle-kit push --dialect=postgresql --schema=schema.mjs --url=${server.url}`);
  const snapshot = await server.snapshot();
  await snapshot.save('migrated.snapshot');
}
