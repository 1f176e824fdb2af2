/** A client of the HTTP interface of `backtab with`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { backtabCommand } from '../../release/installed.ts';

export interface Lease {
  readonly lease: string;
  readonly url: string;
  readonly env: Record<string, string>;
  readonly servers: Record<string, { url: string; host: string; port: number }>;
}

/** The stream stays open. */
export async function firstLine(input: Readable): Promise<string> {
  for await (const line of createInterface({ input })) return line;
  return '';
}

/** Sends a request that must succeed. */
export async function post(url: string, method = 'POST'): Promise<unknown> {
  const response = await fetch(url, { method });
  assert.equal(response.statusText, 'OK');
  return await response.json();
}

/** Runs the tool until the result is disposed of. It must then succeed, with only the `expected` messages. */
export async function lending(cwd: string, ...words: string[]) {
  const command = ['sh', '-c', 'echo $BACKTAB_URL ${DATABASE_URL:-$REDIS_URL}; cat'];
  const child = spawn(process.execPath, [backtabCommand, 'with', ...words, '--', ...command], {
    cwd,
  });
  const result = Promise.all([text(child.stderr), once(child, 'exit')]);
  const [base = '', shared = ''] = (await firstLine(child.stdout)).split(' ');
  if (base === '') assert.fail((await result)[0]);
  const expected: RegExp[] = [];
  return {
    base,
    expected,
    /** The URL of the command's own server. */
    shared,
    // cast: the answer to this request.
    lease: async (pid = process.pid) => (await post(`${base}/leases?pid=${pid}`)) as Lease,
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      const [errors, exit] = await result;
      assert.match(errors, RegExp(`^${expected.map(({ source }) => `.*${source}.*\n`).join('')}$`));
      assert.deepEqual(exit, [0, null]);
    },
  };
}
