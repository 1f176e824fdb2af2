import { cosineDistance } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { afterAll, expect, test } from 'vitest';
import { notes } from './schema.mjs';

const db = drizzle(process.env.DATABASE_URL);
afterAll(() => db.$client.end());

test('finds the nearest note', async () => {
  await db.insert(notes).values([
    { title: 'Éclair', embedding: [1, 0, 0] },
    { title: 'Soup', embedding: [0, 1, 0] },
  ]);
  const byDistance = cosineDistance(notes.embedding, [0.1, 0.9, 0]);
  const [nearest] = await db.select().from(notes).orderBy(byDistance).limit(1);
  expect(nearest.title).toBe('Soup');
});

test('refuses a title that differs only in case', async () => {
  const [first] = await db.insert(notes).values({ title: 'Éclair' }).returning();
  expect(first.id).toBe(1);
  await expect(db.insert(notes).values({ title: 'éclair' })).rejects.toMatchObject({
    cause: { constraint: 'notes_title' },
  });
});
