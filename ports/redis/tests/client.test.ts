/** `command` and `subscribe`, and with them what the clients of all packages share. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { openDisk, setDiskDirectory } from 'backtab/node';
import { ServerProject } from '../../../release/servers/packed.ts';
import { shellIn } from '../../../tests/packages/databases/shell.ts';
import { assumption } from '../../../tests/support/assumption.ts';
import { assertNamed, formsOf, notText, promise, wrong } from '../../../tests/support/mistakes.ts';
import { pageOf } from '../../../tests/support/package-in-page.ts';
import type * as Redis from '../server.ts';

const project = new ServerProject();
const { start } = await project.load<typeof Redis>('redis');
const server = await start({ password: 'p@ss/é:' });
const { command, commandBytes, subscribe, faults } = server;
after(async () => {
  await server.stop();
  project[Symbol.dispose]();
});

const exact = assumption(
  "node-redis's decoder works alone, and gives exact values in order",
  'ports/redis/connection.ts',
);
test(exact, async () => {
  const counts = Array.from({ length: 300 }, (_, index) => index + 1);
  assert.deepEqual(await Promise.all(counts.map(() => command('INCR', 'n'))), counts);
  const large = Uint8Array.from({ length: 300_000 }, (_, index) => index);
  await command('MSET', 'text', '\ufeffé😀\r\n', 'bytes', large, 'n', 2n ** 62n, 'empty', '');
  assert.deepEqual(await command('MGET', 'text', 'bytes', 'empty', 'none'), [
    '\ufeffé😀\r\n',
    large,
    '',
    null,
  ]);
  assert.equal(await command('incr', 'n'), 2n ** 62n + 1n);
  assert.deepEqual(await commandBytes('ECHO', 'a'), Uint8Array.of(97));
  await assert.rejects(command('LPOP', 'text'), { code: 'WRONGTYPE' });
  await assert.rejects(command('SET', 'k', undefined as never), TypeError);
  await assert.rejects(command('GET k'), /each word/);
  await assert.rejects(command('subscribe', 'a'), { code: 'ENOTSUP' });
  await assert.rejects(command('HELLO', 3), { code: 'ENOTSUP' });
});

test('arguments are bytes in any form, and mistakes are named', async (t) => {
  for (const form of formsOf(new TextEncoder().encode('héllo')))
    assert.equal(await command('ECHO', wrong(form)), 'héllo');
  await assertNamed(t, [
    ['argument 1', (value) => command('ECHO', value), [promise, null, {}]],
    ['channel', (value) => subscribe(value, () => undefined), notText],
    ['callback', (value) => subscribe('a', value), [promise, undefined]],
    ['"onReconnect"', () => subscribe('a', String, wrong({ onreconnect: String })), [0]],
    ['options', (value) => subscribe('a', String, value), [promise, 5]],
  ]);
});

test('a copy of a named disk has its data, and one without data is refused', async () => {
  setDiskDirectory(join(project.directory, 'disks'));
  const options = { config: { appendfilename: 'own.aof' } };
  const first = await start({ ...options, disk: 'kept' });
  await first.command('SET', 'k', 'v');
  await first.stop();
  for (let round = 0; round < 2; round++) {
    await using copy = await start({ ...options, from: openDisk('kept') });
    assert.equal(await copy.command('GETDEL', 'k'), 'v');
  }
  await assert.rejects(start({ from: openDisk('kept') }), { code: 'EINVAL' });
});

test('a blocking command holds up no other, and its loss has an unknown outcome', async () => {
  for (const words of [
    ['MULTI'],
    ['SELECT', 3],
    ['INCR', 'a', 'b'],
    ['DISCARD'],
    ['MULTI'],
    ['SELECT', 2],
    ['EXEC'],
  ] as const)
    await command(...(words as unknown as [string])).catch(() => undefined);
  const popped = command('BLPOP', 'list', 0);
  await command('RPUSH', 'list', 'x');
  assert.deepEqual(await popped, ['list', 'x']);
  const lost = assert.rejects(command('BLPOP', 'list', 0), { code: 'ERR_OUTCOME_UNKNOWN' });
  await command('PING');
  await faults.dropConnections();
  await lost;
  assert.match(await command<string>('CLIENT', 'INFO'), / db=2 /);
  await command('RESET');
  assert.match(await command<string>('CLIENT', 'INFO'), / db=0 /);
});

test('the rest of a transaction that has lost its connection does not run', async () => {
  const refused = { code: 'ERR_ROLLED_BACK' };
  for (const isWatching of [false, true]) {
    await (isWatching ? command('WATCH', 'rest') : command('MULTI'));
    await faults.dropConnections();
    if (isWatching) await assert.rejects(command('MULTI'), refused);
    else await assert.rejects(command('PING'), { code: /^ERR_(ROLLED_BACK|OUTCOME_UNKNOWN)$/ });
    await assert.rejects(command('SET', 'rest', 1), refused);
    await assert.rejects(command('EXEC'), refused);
    assert.equal(await command('GET', 'rest'), null);
  }
  await Promise.all([command('MULTI'), command('INCR', 'rest'), command('LPOP', 'rest')]);
  assert.match(String(await command<unknown[]>('EXEC')), /^1,Error: WRONGTYPE/);
});

test('a subscription survives a restore and a crash, and a stopped server refuses commands', async () => {
  const seen: unknown[] = [];
  const end = await subscribe('é', (message) => seen.push(message), {
    onReconnect: () => seen.push('again'),
  });
  await server.restore(await server.snapshot());
  await command('PING');
  await faults.crash();
  assert.equal(await command('PUBLISH', 'é', 'hello'), 1);
  // Its confirmation follows the message.
  await subscribe('other', () => undefined);
  assert.deepEqual(seen, ['again', 'again', 'hello']);
  await end();
  assert.equal(await command('PUBLISH', 'é', 'unheard'), 0);
  await server.stop();
  await assert.rejects(command('PING'), { code: 'ERR_SERVER_ENDED' });
});

test('only a pending command keeps Node.js running, also under backtab/test', async (t) => {
  const { run } = shellIn(t, project.directory, {
    'main.cjs': `require('@backtab/redis').start().then(async (server) => {
      await server.unref().subscribe('a', () => {});
      console.log(await server.command('WAIT', 1, 100), await server.command('PING'));
    });`,
    'servers.mjs': `import { forNodeTest } from 'backtab/test'; forNodeTest({ redis: {} });`,
    'a.test.mjs': `import { test } from 'node:test';
      import { server } from 'backtab/test';
      for (const name of 'ab') test(name, async (t) => {
        const heard = Promise.withResolvers();
        await server().subscribe(name, heard.resolve);
        await server().command('PUBLISH', name, await server().command('INCR', 'n'));
        t.assert.equal(await heard.promise, '1');
        await server().command('MULTI');
      });`,
  });
  assert.match(await run('node --no-experimental-require-module main.cjs'), /0.* PONG/);
  assert.match(await run('node --test --import ./servers.mjs'), /pass 2/);
});

test('a page downloads the client at its first command, and the package has its licenses', async (t) => {
  const page = await pageOf(t, project);
  const seen = await page.evaluate(async (entry) => {
    const redis = await ((await import(entry)) as typeof Redis).start();
    const isLoaded = () =>
      performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/client.js'));
    const before = isLoaded();
    await redis.command('SET', 'k', 'é'.repeat(100_000));
    const { length } = await redis.command<string>('GET', 'k');
    return [before, isLoaded(), length, await redis.command('DEL', 'k'), 'Buffer' in globalThis];
  }, '/node_modules/@backtab/redis/index.js');
  assert.deepEqual(seen, [false, true, 100_000, 1, false]);
  const code = readFileSync(join(await project.install('redis'), 'client.js'), 'utf8');
  assert.doesNotMatch(code, /\bimport\b/, 'an import can deadlock with a top-level await');
  const notices = readFileSync(
    join(await project.install('redis'), 'THIRD-PARTY-NOTICES.txt'),
    'utf8',
  );
  assert.match(notices, /@redis\/client \S+ \(MIT\)\s+MIT License/);
});
