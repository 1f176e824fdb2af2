/** A page's use of what all supported versions of Drizzle and Kysely have, for client.test.ts. */
import * as my from 'drizzle-orm/mysql-core';
import { Kysely, MysqlDialect } from 'kysely';
import { drizzle, migrate } from '../drizzle.ts';
import { start } from '../server.ts';

const notes = my.mysqlTable('notes', {
  id: my.int('id').autoincrement().primaryKey(),
  big: my.bigint('big', { mode: 'bigint' }),
  price: my.decimal('price'),
  at: my.datetime('at'),
  stamp: my.timestamp('stamp'),
  done: my.boolean('done'),
  data: my.json('data'),
  raw: my.varbinary('raw', { length: 9 }),
});

const files = {
  './drizzle/20260101000000_a/migration.sql':
    'CREATE TABLE `notes` (id int AUTO_INCREMENT KEY, big bigint, price decimal(5, 2), at datetime, stamp timestamp)',
  './drizzle/20260102000000_b/migration.sql':
    'ALTER TABLE notes ADD done bool, ADD data json, ADD raw varbinary(9)',
};

export async function run(): Promise<object> {
  const server = await start();
  const db = drizzle(server, { max: 2 });
  await Promise.all([migrate(db, { files }), migrate(db, { files })]);
  const at = new Date('2024-01-02T03:04:05Z');
  const sent = {
    big: 2n ** 53n + 1n,
    price: '1.10',
    at,
    stamp: at,
    done: true,
    data: [{ a: 1 }],
    raw: 'é',
  };
  const [id] = await db.insert(notes).values(sent).$returningId();
  const [received] = await db.select().from(notes);
  const big: bigint | null | undefined = received?.big;
  const inside = await db.transaction(
    async (tx) => {
      const [{ insertId }] = await tx.insert(notes).values({});
      await tx
        .transaction((inner) => inner.delete(notes).then(() => inner.rollback()))
        .catch(() => undefined);
      return [await tx.$count(notes), await db.$count(notes), insertId];
    },
    { isolationLevel: 'repeatable read' },
  );
  const kysely = new Kysely<{ notes: { id: number } }>({
    dialect: new MysqlDialect({ pool: server.pool }),
  });
  const { numDeletedRows } = await kysely
    .transaction()
    .execute((trx) => trx.deleteFrom('notes').executeTakeFirst());
  return { sent: { ...id, ...sent }, received, results: [typeof big, ...inside, numDeletedRows] };
}
