/** A page's use of what all supported versions of Drizzle and Kysely have, for client.test.ts. */
import { sql } from 'drizzle-orm';
import * as pg from 'drizzle-orm/pg-core';
import { Kysely, PostgresDialect } from 'kysely';
import { drizzle, migrate } from '../drizzle.ts';
import { start } from '../server.ts';

const notes = pg.pgTable('notes', {
  id: pg.integer('id'),
  big: pg.bigint('big', { mode: 'bigint' }),
  small: pg.bigint('small', { mode: 'number' }),
  price: pg.numeric('price'),
  at: pg.timestamp('at'),
  times: pg.timestamp('times', { withTimezone: true }).array(),
  day: pg.date('day'),
  tags: pg.text('tags').array(),
  data: pg.jsonb('data'),
  word: pg.json('word'),
  place: pg.point('place', { mode: 'xy' }),
  embedding: pg.vector('embedding', { dimensions: 2 }),
});

const files = {
  './drizzle/20260101000000_a/migration.sql': `CREATE EXTENSION vector; CREATE TABLE "notes" (id int, big int8,
    small int8, price numeric, at timestamp, times timestamptz[], day date, tags text[], data jsonb, word json)`,
  './drizzle/20260102000000_b/migration.sql':
    'ALTER TABLE notes ADD place point, ADD embedding vector(2)',
};

export async function run(): Promise<object> {
  const server = await start();
  const db = drizzle(server, { max: 2 });
  await Promise.all([migrate(db, { files }), migrate(db, { files })]);
  const at = new Date('2024-01-02T03:04:05.678Z');
  const sent = {
    ...{ id: 1, big: 2n ** 53n + 1n, small: 2, price: '1.10', at, times: [at], day: '2024-01-02' },
    ...{
      tags: ['é', '"'],
      data: [{ a: 1 }],
      word: 'text',
      place: { x: 1, y: 2 },
      embedding: [1, 2],
    },
  };
  await db.insert(notes).values(sent);
  const [received] = await db.select().from(notes);
  const big: bigint | null | undefined = received?.big;
  const inside = await db.transaction(
    async (tx) => {
      await tx.insert(notes).values({ id: 2 });
      await tx
        .transaction((inner) => inner.delete(notes).then(() => inner.rollback()))
        .catch(() => undefined);
      const { rows } = await tx.execute<{ transaction_isolation: string }>(
        sql`SHOW transaction_isolation`,
      );
      return [await tx.$count(notes), await db.$count(notes), rows[0]?.transaction_isolation];
    },
    { isolationLevel: 'serializable' },
  );
  const kysely = new Kysely<{ notes: { id: number } }>({
    dialect: new PostgresDialect({ pool: server.pool }),
  });
  const { numDeletedRows } = await kysely
    .transaction()
    .execute((trx) => trx.deleteFrom('notes').executeTakeFirst());
  return { sent, received, results: [typeof big, ...inside, numDeletedRows] };
}
