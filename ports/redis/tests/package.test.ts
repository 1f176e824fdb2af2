/** The package `@backtab/redis`, and with it what all servers' packages share. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import { listNetworks, openDisk, setDiskDirectory } from 'backtab/node';
import type * as Redis from '../server.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { open } from '../../../tests/nodejs/support.ts';
import { scaled } from '../../../tests/support/settings.ts';
import { pageOf } from '../../../tests/support/package-in-page.ts';
import { native } from '../../../tests/support/ports.ts';

/** Blocks this thread, which the server does not need. */
const cli = ({ url }: Redis.Server, ...args: string[]): string =>
  native('redis-cli', '-u', url.replace('//:', '//default:'), ...args).trim();

suite('@backtab/redis', async () => {
  const project = new ServerProject();
  after(() => project[Symbol.dispose]());
  const { start } = await project.load<typeof Redis>('redis');
  setDiskDirectory(join(project.directory, 'disks'));

  test('instances are isolated, and leave nothing behind', async () => {
    const servers = await Promise.all(Array.from({ length: scaled(3, 20) }, () => start()));
    try {
      for (const server of servers) assert.equal(cli(server, 'INCR', 'count'), '1');
    } finally {
      await Promise.all(servers.map((server) => server.stop()));
    }
    for (const server of servers) await assert.rejects(open(server), { code: 'ECONNREFUSED' });
    assert.deepEqual(await listNetworks(), []);
    assert.deepEqual(readdirSync(project.directory), ['node_modules', 'package.json']);
  });

  test("Docker's variables get a warning that names the option", async (t) => {
    const warn = t.mock.method(console, 'warn', () => undefined);
    const env = { REDIS_PASSWORD: 'secret', REDIS_PORT_NUMBER: '6379', REDIS_URL: 'redis://a' };
    await using server = await start({ env });
    const warnings = warn.mock.calls.map((call) => String(call.arguments));
    assert.match(warnings.join(), /^backtab: Redis ignores REDIS_PASSWORD .* option password$/);
    assert.deepEqual(server.logs().match(/^backtab: .*/gm), warnings);
  });

  test('a second server on a host directory is refused before it writes', async () => {
    const directory = mkdtempSync(join(project.directory, 'data'));
    const mounts = { '/data': { directory } };
    await using first = await start({ mounts, config: { appendonly: false } });
    cli(first, 'SAVE');
    await assert.rejects(async () => (await start({ mounts })).stop(), { code: 'EBUSY' });
    assert.deepEqual(readdirSync(directory), ['dump.rdb']);
  });

  test('only servers that save nothing can share a host directory', async () => {
    const mounts = { '/data': { directory: mkdtempSync(join(project.directory, 'data')) } };
    const cache = { appendonly: false, save: '' };
    await using first = await start({ mounts, config: cache });
    await using saving = await start({ mounts });
    await using second = await start({ mounts, config: cache });
    for (const server of [first, saving, second]) assert.match(cli(server, 'PING'), /PONG/);
    for (const config of [
      { appendonly: false, dbfilename: 'other.rdb' },
      { ...cache, replicaof: [saving.node.name, 6379] },
    ])
      await assert.rejects(async () => (await start({ mounts, config })).stop(), { code: 'EBUSY' });
  });

  test('a disk keeps what was answered, and start waits until it is loaded', async () => {
    await using crashing = await start({ disk: 'cache' });
    cli(crashing, 'EVAL', 'for i = 1, 5000 do redis.call("SET", i, i) end', '0');
    crashing.kill();
    // The server answers clients while it loads slowly.
    const config = { 'key-load-delay': 100, 'loading-process-events-interval-bytes': 1024 };
    await using loading = await start({ disk: 'cache', password: '--a b@é' });
    assert.equal(cli(loading, 'DBSIZE'), '5000');
    cli(loading, 'CONFIG', 'SET', 'appendonly', 'no');
    cli(loading, 'SAVE');
    await loading.stop();
    assert.equal((await loading.exited).status, 0);
    await using again = await start({
      disk: 'cache',
      password: 'p',
      config: { ...config, appendonly: false },
    });
    assert.equal(cli(again, 'DBSIZE'), '5000');
  });

  test('a disk in mounts keeps what was answered', async () => {
    const ways: Record<string, Redis.RedisOptions> = {
      config: { config: { DIR: '/data' } },
      args: { args: ['--dir', 'data/'] },
      neither: {},
    };
    for (const [disk, way] of Object.entries(ways)) {
      const options = { ...way, mounts: { '/tmp': 'memory', '/data': { disk } } } as const;
      await using crashing = await start(options);
      cli(crashing, 'SET', 'way', disk);
      crashing.kill();
      await using again = await start({ disk });
      assert.equal(cli(again, 'GET', 'way'), disk);
    }
  });

  test('stop saves a snapshot if the append-only file is off, and a later one starts from it', async () => {
    const mounts = [{ path: '/data', disk: 'snapshot', readOnly: false }];
    await using saving = await start({ mounts, config: { appendonly: false } });
    cli(saving, 'INCR', 'count');
    await saving.stop();
    const snapshot = await openDisk('snapshot').read('/dump.rdb');
    for (const count of ['2', '3']) {
      await using appending = await start({ mounts });
      assert.equal(cli(appending, 'INCR', 'count'), count);
    }
    await using seeded = await start({ disk: 'seeded', files: { '/dump.rdb': snapshot } });
    assert.equal(cli(seeded, 'GET', 'count'), '1');
    await using reading = await start({
      mounts: { '/seed': { disk: 'snapshot', readOnly: true }, '/other': { disk: 'seeded-too' } },
      config: { dir: '/seed' },
    });
    assert.equal(cli(reading, 'GET', 'count'), '1');
  });

  test('an empty dump.rdb gets a warning with a named disk, and a real one none', async (t) => {
    const warn = t.mock.method(console, 'warn', () => undefined);
    await using empty = await start({ disk: 'empty-dump', files: { '/dump.rdb': '' } });
    cli(empty, 'SAVE');
    await empty.stop();
    const files = { '/dump.rdb': await openDisk('empty-dump').read('/dump.rdb') };
    await using real = await start({ disk: 'real-dump', files });
    assert.doesNotMatch(real.logs(), /^backtab: /m);
    const warnings = warn.mock.calls.map((call) => String(call.arguments));
    assert.match(warnings.join(), /^backtab: dump.rdb is not an RDB file, so Redis .* new disk$/);
    assert.deepEqual(empty.logs().match(/^backtab: .*/gm), warnings);
  });

  test('a mount for another purpose gets no data', async () => {
    const mounts = { '/logs': { disk: 'logs' } };
    await (await start({ mounts, config: { logfile: '/logs/log' } })).stop();
    assert.deepEqual(
      (await openDisk('logs').list()).map(({ path }) => path),
      ['/log'],
    );
    const reading = await start({ mounts: { '/logs': { disk: 'logs', readOnly: true } } });
    await reading.stop();
    assert.equal((await reading.exited).status, 0);
  });

  test('save points on a mount keep a snapshot as the only file', async () => {
    const options = {
      mounts: { '/db': { disk: 'points' } },
      config: { dir: '/db', save: [60, 1] },
    };
    await (await start(options)).stop();
    assert.deepEqual(
      (await openDisk('points').list()).map(({ path }) => path),
      ['/dump.rdb'],
    );
  });

  test('the directives of an included file count', async () => {
    const mounts = { '/db': { disk: 'included' } };
    await using saving = await start({
      mounts,
      config: { dir: '/db', dbfilename: 'my db.rdb', appendonly: false },
    });
    cli(saving, 'INCR', 'count');
    await saving.stop();
    await openDisk('included').write('/names.conf', 'DBFILENAME "my db.rdb"\n');
    const files = { '/redis.conf': '# dir /\ndir /db\ninclude /db/names.conf\n' };
    for (const count of ['2', '3']) {
      await using server = await start({ mounts, files, config: { include: '/redis.conf' } });
      assert.equal(cli(server, 'INCR', 'count'), count);
    }
  });

  test('a password applies however it is given, or the start fails', async () => {
    await using server = await start({ args: ['--requirepass', 'secret'] });
    assert.equal(cli(server, 'PING'), 'PONG');
    const acl = { config: { aclfile: '/acl' }, files: { '/acl': 'user other on >x\n' } };
    await assert.rejects(start({ ...acl, password: 'p' }), /admits clients without the password/);
  });

  test('a failure to start has its cause, and leaves nothing running', async () => {
    await assert.rejects(
      start({ config: { nonsense: 1 } }),
      /Redis could not start: .*status 1[^]*nonsense/,
    );
    await assert.rejects(start({ args: ['--port', '1'], timeoutMs: 300 }), { code: 'ETIMEDOUT' });
    // @ts-expect-error The option does not exist.
    await assert.rejects(start({ disc: 'cache' }), /unknown key "disc"/);
    await using first = await start({ config: { save: [900, 1] } });
    assert.equal(cli(first, 'CONFIG', 'GET', 'save'), 'save\n900 1');
    await assert.rejects(start({ publish: { hostPort: first.port } }), { code: 'EADDRINUSE' });
    await first.stop();
    assert.deepEqual(await listNetworks(), []);
  });

  test('it runs in a page', async (t) => {
    const page = await pageOf(t, project);
    const answers = await page.evaluate(async (entry) => {
      // cast: the package's entry.
      const redis = (await import(entry)) as typeof Redis;
      const count = async (): Promise<string> => {
        const server = await redis.start({ disk: 'cache', name: 'cache' });
        const { readable, writable } = await server.connect();
        await writable.getWriter().write(new TextEncoder().encode('INCR visits\r\n'));
        const { value } = await readable.getReader().read();
        await server.stop();
        return `${server.url} ${new TextDecoder().decode(value)}`;
      };
      return [await count(), await count()];
    }, '/node_modules/@backtab/redis/index.js');
    assert.deepEqual(answers, ['redis://cache:6379 :1\r\n', 'redis://cache:6379 :2\r\n']);
  });
});
