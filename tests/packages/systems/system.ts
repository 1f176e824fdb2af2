/** The tests that run on each other system. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ToolResult } from '../../support/sdk.ts';
import { write } from '../databases/project.ts';
import { blockOf } from '../docs/blocks.ts';

/** Emulation on a busy machine can exceed the default time limit of a start. */
export const TIMEOUT_MS = 1_800_000;

/** A project with PostgreSQL 18, and the Node.js of another system. */
export interface System {
  readonly directory: string;
  node(...args: string[]): Promise<ToolResult>;
}

/** Resolves to the output of a command that has to succeed. */
export async function succeeds(running: Promise<ToolResult>): Promise<string> {
  const { status, stdout, stderr } = await running;
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

/** @param name - Its `process.platform` and `process.arch`. */
export function testFirstExample(system: System, name: string): void {
  test("the README's first example runs", async () => {
    const { text } = blockOf('README.md', 'import { start }');
    const patient = text.replace('start()', `start({ timeoutMs: ${TIMEOUT_MS} })`);
    write(system.directory, 'first.mjs', `${patient}console.log(process.platform, process.arch);`);
    const output = await succeeds(system.node('first.mjs'));
    assert.match(output, new RegExp(`^postgres://[^]*PostgreSQL 18[^]*^${name}$`, 'm'));
  });
}

/** @param options - Those of `start` that store the data. They may mount the folder `stored`. */
export function testKill(system: System, place: string, options: object): void {
  test(`${place} has one owner, and keeps a commit across a kill`, async () => {
    const script = `import assert from 'node:assert/strict';
      import { mkdirSync, writeSync } from 'node:fs';
      import { setDiskDirectory } from 'backtab/node';
      import { start } from '@backtab/postgres-18';
      // The new data replaces an empty directory.
      mkdirSync('stored/data', { recursive: true });
      setDiskDirectory('disks');
      const options = ${JSON.stringify({ ...options, timeoutMs: TIMEOUT_MS })};
      const server = await start(options);
      if (process.argv[2] === 'write') {
        await server.query("CREATE TABLE notes AS SELECT 'é' AS word");
        writeSync(1, 'committed');
        process.kill(process.pid, 'SIGKILL');
      }
      assert.match(server.logs(), /automatic recovery/);
      assert.doesNotMatch(server.logs(), /could not (synchronize|fsync)/);
      assert.deepEqual((await server.query('TABLE notes')).rows, [{ word: 'é' }]);
      await assert.rejects(start(options), { code: 'EBUSY' });
      await server.stop();`;
    write(system.directory, 'kill.mjs', script);
    const { stdout, stderr } = await system.node('kill.mjs', 'write');
    assert.equal(stdout, 'committed', stderr);
    await succeeds(system.node('kill.mjs', 'read'));
  });
}
