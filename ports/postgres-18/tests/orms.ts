/** A page's use of Drizzle and Kysely, for client.test.ts. */
import { relations, sql } from 'drizzle-orm';
import { bigint, integer, jsonb, pgTable, serial, text, timestamp } from 'drizzle-orm/pg-core';
import { Kysely, PostgresDialect } from 'kysely';
import { drizzle } from '../drizzle.ts';
import { start } from '../server.ts';

const notes = pgTable('notes', {
  id: serial(),
  at: timestamp(),
  tags: text().array(),
  data: jsonb(),
  big: bigint({ mode: 'bigint' }),
});
const links = pgTable('links', { note: integer() });
const schema = {
  notes,
  links,
  ofNotes: relations(notes, ({ many }) => ({ links: many(links) })),
  ofLinks: relations(links, ({ one }) => ({
    to: one(notes, { fields: [links.note], references: [notes.id] }),
  })),
};

export async function run(): Promise<object> {
  const server = await start({ password: 'é' });
  await server.query(`CREATE TABLE notes (id serial, at timestamp, tags text[], data jsonb, big int8);
    CREATE TABLE links AS SELECT 1 AS note`);
  const db = drizzle(server, { schema });
  await db.insert(notes).values({
    at: new Date('2024-01-02T03:04:05.678Z'),
    tags: ['é', '"'],
    data: [1],
    big: 2n ** 53n + 1n,
  });
  const note = await db.query.notes.findFirst({ with: { links: true } });
  const undo = (outer: Pick<typeof db, 'transaction'>) =>
    outer.transaction((tx) => tx.delete(notes).then(() => tx.rollback())).catch(() => undefined);
  const inside = await db.transaction(
    async (tx) => {
      await tx.insert(notes).values({});
      await undo(tx);
      const { rows } = await tx.execute<{ transaction_isolation: string }>(
        sql`SHOW transaction_isolation`,
      );
      return [await tx.$count(notes), await db.$count(notes), rows[0]?.transaction_isolation];
    },
    { isolationLevel: 'serializable' },
  );
  await undo(db);
  const afterRollback = await db.$count(notes);

  let connections = 0;
  const onCreateConnection = () => Promise.resolve(connections++).then(() => undefined);
  const other = new Kysely<{ notes: { id: number } }>({
    dialect: new PostgresDialect({ pool: server.pool, onCreateConnection }),
  });
  const count = async () =>
    (await other.selectFrom('notes').select('id').where('id', '>', 0).execute()).length;
  const during = await other
    .transaction()
    .execute(async (tx) => [
      (await tx.deleteFrom('notes').executeTakeFirst()).numDeletedRows,
      await count(),
    ]);
  const kysely = [...during, await count(), connections];
  await other.destroy();
  return { note, inside, afterRollback, kysely };
}
