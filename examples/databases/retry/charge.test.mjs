import assert from 'node:assert/strict';
import { test } from 'node:test';
import { start } from '@backtab/postgres-18';
import pg from 'pg';
import { charge, chargeNaively, schema } from './charge.mjs';

/** Charges 500 cents over a slow network, and resolves to what the customer has paid. */
async function paidAfter(charging) {
  await using server = await start({ init: schema });
  const pool = new pg.Pool({ connectionString: server.url });
  try {
    await server.faults.latency(700);
    await charging(pool, 500);
    await server.faults.heal();
    return (await pool.query('SELECT sum(cents)::int FROM charges')).rows[0].sum;
  } finally {
    await pool.end();
  }
}

test('latency exposes the naive retry: the customer pays more than once', async () => {
  assert.ok((await paidAfter(chargeNaively)) >= 1000);
});

test('with an idempotency key, the customer pays once', async () => {
  assert.equal(await paidAfter(charge), 500);
});
