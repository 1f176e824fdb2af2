/** A page's use of Drizzle and Kysely, for client.test.ts. */
import {
  bigint,
  boolean,
  datetime,
  int,
  json,
  mysqlTable,
  varbinary,
} from 'drizzle-orm/mysql-core';
import { Kysely, MysqlDialect } from 'kysely';
import { drizzle } from '../drizzle.ts';
import { start } from '../server.ts';

const notes = mysqlTable('notes', {
  id: int().autoincrement().primaryKey(),
  at: datetime(),
  done: boolean(),
  data: json(),
  raw: varbinary({ length: 9 }),
  big: bigint({ mode: 'bigint' }),
});

export async function run(): Promise<object> {
  const server = await start({ password: 'é' });
  await server.query(
    'CREATE TABLE notes (id int AUTO_INCREMENT KEY, at datetime, done bool, data json, raw varbinary(9), big bigint)',
  );
  const db = drizzle(server, { schema: { notes } });
  const ids = await db
    .insert(notes)
    .values({
      at: new Date('2024-01-02T03:04:05Z'),
      done: true,
      data: [1],
      raw: 'é',
      big: 2n ** 53n + 1n,
    })
    .$returningId();
  const note = await db.query.notes.findFirst();
  const inside = await db.transaction(
    async (tx) => {
      await tx.insert(notes).values({});
      await tx
        .transaction((inner) => inner.delete(notes).then(() => inner.rollback()))
        .catch(() => undefined);
      return [await tx.$count(notes), await db.$count(notes)];
    },
    { isolationLevel: 'repeatable read', accessMode: 'read write', withConsistentSnapshot: true },
  );

  const other = new Kysely<{ notes: { raw: Uint8Array } }>({
    dialect: new MysqlDialect({ pool: server.pool }),
  });
  const raw = Uint8Array.of(255);
  const count = async () =>
    (await other.selectFrom('notes').selectAll().where('raw', '=', raw).limit(5).execute()).length;
  const during = await other
    .transaction()
    .execute(async (tx) => [
      (await tx.updateTable('notes').set({ raw }).executeTakeFirst()).numUpdatedRows,
      await count(),
    ]);
  const kysely = [...during, await count()];
  await other.destroy();
  return { ids, note, inside, kysely };
}
