/** `backtab/test` on Windows. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import example from '../../../examples/databases/package.json' with { type: 'json' };
import { write } from '../databases/project.ts';
import { succeeds, TIMEOUT_MS } from './system.ts';
import { Windows } from './wine.ts';

const SERVERS = `{ 'postgres-18': { migrations: 'db', migrate: 'add-note "a & b"', timeoutMs: ${TIMEOUT_MS} } }`;

const BODY = `
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
  for (const round of [1, 2, 3]) test('round ' + round, async () => {
    const { rows } = await pool.query('DELETE FROM notes RETURNING *');
    if (rows[0]?.word !== 'a & b') throw new Error('the database is not fresh');
  });`;

const files = {
  'db/1.sql': 'CREATE TABLE notes (word text);\r\n',
  'add-note.mjs': `#!/usr/bin/env node
    import pg from 'pg';
    await new pg.Pool({ allowExitOnIdle: true }).query('INSERT INTO notes VALUES ($1)', [process.argv[2]]);`,
  'servers.mjs': `import { forNodeTest } from 'backtab/test'; forNodeTest(${SERVERS});`,
  'node.test.mjs': `import './servers.mjs'; import pg from 'pg'; import { test } from 'node:test'; ${BODY}`,
  'vitest.config.mjs': `import { forVitest } from 'backtab/test';
    export default { plugins: [forVitest(${SERVERS})], test: { testTimeout: ${TIMEOUT_MS} } };`,
  'vitest.test.mjs': `import pg from 'pg'; import { test } from 'vitest'; ${BODY}`,
  'jest.config.cjs': `module.exports = require('backtab/test').forJest(${SERVERS}, { testTimeout: ${TIMEOUT_MS} });`,
  'jest.test.cjs': `const pg = require('pg'); ${BODY}`,
};

const windows = new Windows();
before(async () => {
  const { pg, jest, vitest } = { ...example.dependencies, ...example.devDependencies };
  await windows.install(['postgres-18'], `pg@${pg}`, `vitest@${vitest}`, `jest@${jest}`);
  for (const [name, text] of Object.entries(files)) write(windows.directory, name, text);
  await windows.addCommand('add-note', 'add-note.mjs');
});
after(() => windows.remove());

for (const [name, command, passed] of [
  ['node:test', '--test --test-reporter=tap node.test.mjs', /^# pass 3$/m],
  ['Vitest', 'node_modules/vitest/vitest.mjs run vitest.test', /Tests +3 passed/],
  ['Jest', 'node_modules/jest/bin/jest.js --json jest.test', /"numPassedTests":3/],
] as const) {
  test(`each test of ${name} has a fresh, migrated database`, async () => {
    assert.match(await succeeds(windows.node(...command.split(' '))), passed);
  });
}
