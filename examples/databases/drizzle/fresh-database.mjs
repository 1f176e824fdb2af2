import { start } from '@backtab/postgres-18';
import { afterAll, beforeEach } from 'vitest';

const server = await start({ from: 'migrated.snapshot' });
Object.assign(process.env, server.env);
beforeEach(() => server.restore('migrated.snapshot'));
afterAll(() => server.stop());
