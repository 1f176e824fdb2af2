/** The copies of PostgreSQL that the pool starts ahead, and the workers that they run on. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, before, test } from 'node:test';
import type * as Postgres from '../../../ports/postgres/server.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { handoverOf } from '../../../shim/src/server/handover.ts';
import { Seat } from '../../../shim/src/test-runners/pool/seat.ts';
import { Source } from '../../../shim/src/test-runners/pool/source.ts';
import { Template } from '../../../shim/src/test-runners/pool/template.ts';
import type { Snapshot } from '../../../shim/src/server/index.ts';
import { clientOf } from '../../../shim/src/test-runners/client.ts';

const project = new ServerProject();
const plan = { name: 'postgres-18', options: {}, inputs: [], fresh: 'test' } as const;
const copies: Promise<Postgres.PostgresServer>[] = [];
const workerErrors: unknown[] = [];
let postgres: typeof Postgres;
let snapshot: Snapshot;
let raw: Snapshot;

/** A source that has had its first copy. */
async function usedSource(): Promise<Source> {
  const source = new Source(snapshot);
  await source.next();
  return source;
}

function start(options: object): Promise<Postgres.PostgresServer> {
  const copy = postgres.start(options);
  copies.push(copy);
  return copy;
}

/** Inserts a row through the published port, and checks its number. */
async function assertNextId({ description }: Seat, id: number): Promise<void> {
  const client = clientOf(description, new Promise(() => undefined), () => 0);
  const result = await client['query']?.(
    'INSERT INTO notes SELECT count(*) + 1 FROM notes RETURNING id',
  );
  assert.partialDeepStrictEqual(result, { rows: [{ id }] });
}

before(async () => {
  process.on('worker', (worker) => worker.on('error', (error) => workerErrors.push(error)));
  postgres = await project.load(plan.name);
  await using server = await postgres.start({ init: 'CREATE TABLE notes (id int)' });
  const complete = (await handoverOf(server)?.capture()) ?? assert.fail();
  // It comes after the capture, so no copy may see it.
  await server.query('DROP TABLE notes');
  [raw, snapshot] = [await complete(true), await complete()];
});

after(async () => {
  for (const copy of copies) await (await copy).stop();
  project[Symbol.dispose]();
  // The pool would replace such a worker, and only be slower.
  assert.deepEqual(workerErrors, []);
});

test('one test costs one copy, which recovers by itself', async () => {
  const asked: boolean[] = [];
  const source = new Source((isRaw = false) => {
    asked.push(isRaw);
    return Promise.resolve(isRaw ? raw : snapshot);
  });
  const [template, count] = [new Template(plan, start, source), copies.length];
  const seat = await Seat.open(template, project.directory);
  await seat.beginFile(template);
  await seat.beginTest();
  await assertNextId(seat, 1);
  assert.deepEqual([asked, copies.length], [[true], count + 1]);
  await seat.beginTest();
  await assertNextId(seat, 1);
  assert.deepEqual(asked, [true, false]);
});

test('each test gets a spare, also after seeds, which the next file does not see', async () => {
  const template = new Template(plan, start, await usedSource());
  const seat = await Seat.open(template, project.directory);
  await seat.beginFile(template);
  await seat.beginTest();
  await assertNextId(seat, 1);
  for (const seeds of [0, 1, 2]) {
    for (let round = 0; round < 2; round++) {
      const [count, spare] = [copies.length, await copies.at(-1)];
      await spare?.query('CREATE TABLE mark ()');
      await seat.beginTest();
      await seat.call('query', ['TABLE mark']);
      await assertNextId(seat, seeds + 1);
      assert.equal(copies.length, count + 1);
    }
    await seat.beginSeed();
    await assertNextId(seat, seeds + 1);
    await seat.keep();
  }
  await seat.endFile();
  await seat.beginFile(template);
  await assertNextId(seat, 1);
});

test('a seat that follows a closed one takes its spare', async () => {
  const template = new Template(plan, start, await usedSource());
  const count = copies.length;
  const first = await Seat.open(template, project.directory);
  await assertNextId(first, 1);
  assert.equal(copies.length, count + 2);
  await first.close();
  await (await copies.at(-1))?.query('CREATE TABLE mark ()');
  const second = await Seat.open(template, project.directory);
  await second.call('query', ['TABLE mark']);
  await assertNextId(second, 1);
  const { port, url, env } = second.description;
  assert.deepEqual([new URL(url).host, env['DATABASE_URL']], [`127.0.0.1:${port}`, url]);
});

test("each seat has the variables that a user's module adds", async () => {
  const startOwn = async (options: object): Promise<Postgres.PostgresServer> => {
    const server = await start(options);
    return { ...server, env: { ...server.env, SHOP_URL: server.url } };
  };
  const template = new Template(plan, startOwn, await usedSource());
  for (let lease = 0; lease < 2; lease++) {
    const seat = await Seat.open(template, project.directory);
    assert.equal(seat.description.env['SHOP_URL'], seat.description.url);
    await assertNextId(seat, 1);
    await seat.beginTest();
    await assertNextId(seat, 1);
    await seat.close();
  }
});

test('seats that outnumber the spares see only their own seeds and rows', async () => {
  const template = new Template(plan, start, await usedSource());
  const work = async (seeds: number): Promise<void> => {
    const seat = await Seat.open(template, project.directory);
    await seat.beginFile(template);
    for (let id = 1; id <= seeds; id++) await assertNextId(seat, id);
    if (seeds > 0) await seat.keep();
    for (let round = 0; round < 3; round++) {
      await seat.beginTest();
      await assertNextId(seat, seeds + 1);
    }
    await seat.endFile();
    await seat.close();
  };
  const count = copies.length;
  await Promise.all([0, 0, 0, 1, 2].map(work));
  const answers = await Promise.allSettled(
    copies.slice(count).map(async (copy) => (await copy).query('SELECT')),
  );
  assert.ok(
    answers.filter(({ status }) => status === 'fulfilled').length <= 2,
    'only the spares are left',
  );
});

test("with fresh: 'file', one server is restored, without the last file's log", async () => {
  const template = new Template({ ...plan, fresh: 'file' }, start, await usedSource());
  const count = copies.length;
  const seat = await Seat.open(template, project.directory);
  for (let file = 0; file < 2; file++) {
    await seat.beginFile(template);
    await assertNextId(seat, 1);
    assert.equal(String(await seat.call('logs', [])).match(/ready to accept/g)?.length, 1);
  }
  assert.equal(copies.length, count + 1);
});

test("a copy's URL disables TLS only if its data directory has none", async () => {
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout -'.split(' ');
  const pem = execFileSync('openssl', request, { encoding: 'utf8', stdio: 'pipe' });
  const files = { '/data/server.crt': pem, '/data/server.key': pem };
  const plain = await start({ from: snapshot, scheme: 'postgresql', files });
  assert.match(plain.url, /sslmode=disable/);
  await plain.query('ALTER SYSTEM SET ssl = on');
  assert.doesNotMatch((await start({ from: await plain.snapshot() })).url, /sslmode/);
});
