import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { start } from '@backtab/redis';
import { Queue, Worker } from 'bullmq';

/** Runs a worker until it has completed a job, and resolves to that job. */
async function completeOne({ host, port }, processor) {
  const worker = new Worker('mail', processor, { connection: { host, port } });
  const [job] = await once(worker, 'completed').finally(() => worker.close());
  return job;
}

async function addJob({ host, port }, data, options) {
  const queue = new Queue('mail', { connection: { host, port } });
  await queue.add('welcome', data, options).finally(() => queue.close());
}

test('a job that fails is retried after its backoff', async () => {
  await using redis = await start();
  await addJob(redis, { to: 'Ada' }, { attempts: 3, backoff: 50 });
  const job = await completeOne(redis, async ({ attemptsMade, data }) => {
    if (attemptsMade < 2) throw new Error('the mail server is busy');
    return `sent to ${data.to}`;
  });
  assert.deepEqual([job.returnvalue, job.attemptsMade], ['sent to Ada', 3]);
});

test('with an append-only file, a job survives a crash of Redis', async () => {
  await using redis = await start({ config: { appendonly: true, appendfsync: 'always' } });
  await addJob(redis, { to: 'Ben' });
  await redis.faults.crash();
  const job = await completeOne(redis, async ({ data }) => `sent to ${data.to}`);
  assert.equal(job.returnvalue, 'sent to Ben');
});
