import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { runTasks, type Task } from './schedule.ts';

test('the critical path starts first, within the limit, and other tasks fill its gaps', async () => {
  const running = new Map<string, (value?: unknown) => void>();
  const task = (name: string, seconds: number, ...needs: Task[]): Task => ({
    ...{ needs, seconds },
    run: () => new Promise((done) => running.set(name, done)).then(() => running.delete(name)),
  });
  const [zlib, tls] = [task('zlib', 1), task('tls', 5)];
  const others = [task('dash', 2), task('busybox', 9), task('server', 20, zlib, tls)];
  const result = runTasks([...others, zlib, tls], 2);
  const seen = [];
  for (const name of ['zlib', 'tls', 'busybox', 'dash', 'server']) {
    seen.push([...running.keys()].join(' '));
    running.get(name)?.();
    await turn();
  }
  assert.deepEqual(seen, ['tls zlib', 'tls busybox', 'busybox server', 'server dash', 'server']);
  await result;
});

test('the first failure is thrown, aborts the running tasks, and starts no others', async () => {
  const events: string[] = [];
  const slow = async (signal: AbortSignal): Promise<void> => {
    events.push('started');
    await once(signal, 'abort');
    events.push('aborted');
    signal.throwIfAborted();
  };
  const broken = { run: () => Promise.reject(new Error('the cause')) };
  await assert.rejects(runTasks([{ run: slow }, broken, { run: slow }], 2), /the cause/);
  await turn();
  assert.deepEqual(events, ['started', 'aborted']);
});
