import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { sleep } from '../host/clock.ts';
import { ManualHost } from '../host/testing/hosts.ts';
import { download } from './downloads.ts';
import { Loading } from './loading.ts';

const host = new ManualHost();
const limited = (timeoutMs: number): Loading => new Loading({ name: 'kv' }, { timeoutMs }, host);

test('neither the time limit nor a signal interrupts a write, and no write follows them', async () => {
  for (const [abortMs, name, expected] of [
    [Infinity, 'Error', 2],
    [500, 'AbortError', 1],
  ] as const) {
    const controller = new AbortController();
    host.after(abortMs, () => controller.abort());
    let writes = 0;
    const work = limited(100).run(async (loading) => {
      for (; ; writes++) {
        await sleep(host, 40);
        await loading.uninterrupted(() => sleep(host, 1000));
      }
    }, controller.signal);
    const seen = assert.rejects(work, { name }).then(() => writes);
    await host.advance(10_000, settle);
    assert.deepEqual([await seen, writes], [expected, expected]);
  }
});

test('a download goes on while another start may wait for it', async () => {
  let signal: AbortSignal | undefined;
  let shared: Promise<never> | undefined;
  const load = () => (shared ??= download((given) => new Promise<never>(() => (signal = given))));
  const starts = [100, 200].map((ms) =>
    assert.rejects(limited(ms).run(load), { code: 'ETIMEDOUT' }),
  );
  for (const [index, failed] of starts.entries()) {
    await host.advance(100, settle);
    await failed;
    assert.equal(signal?.aborted, index === 1);
  }
});

test('by default, loading has a limit in Node.js, and none in a page', async () => {
  const slow = () => new Loading({ name: 'kv' }, {}, host).run(() => sleep(host, 600_000));
  const inNode = assert.rejects(slow(), { code: 'ETIMEDOUT' });
  const real = process;
  Reflect.set(globalThis, 'process', undefined);
  const inPage = slow();
  Reflect.set(globalThis, 'process', real);
  await Promise.all([inNode, inPage, host.advance(600_000, settle)]);
});
