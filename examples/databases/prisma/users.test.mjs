import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import { start } from '@backtab/postgres-18';
import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from '@prisma/client';

const original = await start({ init: readFileSync('migration.sql') });
const migrated = await original.snapshot();
await original.stop();

/** Resolves to a client of a server that only this test uses. */
async function freshClient(t) {
  const server = await start({ from: migrated });
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: server.url }) });
  t.after(() => prisma.$disconnect().finally(() => server.stop()));
  return prisma;
}

suite('users', { concurrency: true }, () => {
  test('are found whatever the case of their names', async (t) => {
    const prisma = await freshClient(t);
    await prisma.user.create({ data: { name: 'Émile', posts: { create: { title: 'Hello' } } } });
    const where = { name: { equals: 'éMILE', mode: 'insensitive' } };
    assert.deepEqual(await prisma.user.findMany({ where, include: { posts: true } }), [
      { id: 1, name: 'Émile', posts: [{ id: 1, title: 'Hello', authorId: 1 }] },
    ]);
  });

  test('are invisible to other connections until they are committed', async (t) => {
    const prisma = await freshClient(t);
    await prisma.$transaction(async (transaction) => {
      await transaction.user.create({ data: { name: 'Émile' } });
      assert.equal(await prisma.user.count(), 0);
    });
    assert.equal(await prisma.user.count(), 1);
  });
});
