/** The built tool against real NATS servers: where credentials come from, and where they must not go. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import { NatsServer } from '../../../shim/src/net/testing/nats-server.ts';
import { parseCluster } from '../../../cli/src/up/cluster.ts';
import { commandOf } from '../../../cli/src/browser/host/processes.ts';
import { hostLog, readProfile } from '../../../cli/src/browser/host/profile.ts';
import {
  authenticator,
  chooseSecretFile,
  NatsCredentials,
} from '../../../cli/src/common/flags/nats-credentials.ts';
import { newProfile, scratch, start, wasm } from '../../../cli/tests/built-tool.ts';

/** Every secret here contains this, and no output may. */
const mark = 'hunter2';
const password = `${mark} 100%/@:ä`;

function file(name: string, contents: string | Buffer): string {
  const path = join(scratch, name);
  writeFileSync(path, contents);
  return path;
}

async function serverWith(t: TestContext, authorization: string): Promise<NatsServer> {
  const server = await NatsServer.start(`authorization { ${authorization} }`);
  t.after(() => server.remove());
  return server;
}

const withUser = (url: string, login: string): string => url.replace('//', `//${login}@`);

/** Joins, and checks that neither the output nor the process list shows the secret. */
async function joins(args: string[], env: NodeJS.ProcessEnv = {}): Promise<void> {
  const joining = start(['join', '--expose', '7', '--nats', ...args], env);
  try {
    await joining.said('is in the network', 'err');
    assert.doesNotMatch(commandOf(joining.process.pid ?? 0) ?? mark, new RegExp(mark));
  } finally {
    joining.process.kill();
  }
  assert.doesNotMatch((await joining.result).err, new RegExp(mark));
}

suite('NATS credentials', { concurrency: false }, () => {
  test('join takes a password from a file in any encoding, the environment or the address', async (t) => {
    const { nativeUrl } = await serverWith(t, `user: demo, password: "${password}"`);
    const utf16 = file('utf16', Buffer.from(`\ufeff${password}\r\n`, 'utf16le'));
    await joins([withUser(nativeUrl, 'demo'), '--password-file', utf16]);
    await joins([nativeUrl], { BACKTAB_NATS_USER: 'demo', BACKTAB_NATS_PASSWORD: password });
    await joins([withUser(nativeUrl, `demo:${encodeURIComponent(password)}`)]);
  });

  test('join takes a token from a file or the environment', async (t) => {
    const { nativeUrl } = await serverWith(t, `token: "${mark}"`);
    await joins([nativeUrl, '--token-file', file('token', `${mark}\n`)]);
    await joins([nativeUrl], { BACKTAB_NATS_TOKEN: mark });
  });

  test('run and up log in, and neither the browser, its host nor the profile gets the secret', async (t) => {
    const { url } = await serverWith(t, `user: demo, password: "${password}"`);
    const profile = newProfile();
    const sleep = { program: wasm('ends'), args: ['sleep'] };
    file('password', `${password}\n`);
    const nodes = [
      { ...sleep, name: 'a', carrier: { nats: url, user: 'demo', passwordFile: 'password' } },
      { ...sleep, name: 'b', carrier: withUser(url, 'demo'), tab: false },
    ];
    const env = { BACKTAB_NATS_PASSWORD: password };
    const cluster = start(
      ['up', '--profile', profile, file('nats.json', JSON.stringify({ nodes }))],
      env,
    );
    try {
      await Promise.all([cluster.said('a | asleep'), cluster.said('b | asleep')]);
      const run = (secret: string) =>
        start(['run', '--profile', profile, '--carrier', url, wasm('ends'), 'exit', '7'], {
          BACKTAB_NATS_USER: 'demo',
          BACKTAB_NATS_PASSWORD: secret,
        }).result;
      assert.equal((await run(password)).status, 7);
      const refused = await run(`${mark} is wrong`);
      assert.equal(refused.status, 125);
      const { hostPid, browserPid } = readProfile(profile).state;
      const visible = [
        refused.err,
        (await start(['ps', '--json', '--profile', profile]).result).out,
        ...[hostPid, browserPid].flatMap((pid) =>
          ['cmdline', 'environ'].map((name) => readFileSync(`/proc/${pid}/${name}`, 'utf8')),
        ),
        readFileSync(hostLog(readProfile(profile)), 'utf8'),
      ];
      assert.deepEqual(
        visible.map((text) => text.includes(mark)),
        visible.map(() => false),
      );
    } finally {
      cluster.process.kill();
      await cluster.result;
    }
  });

  test('mistakes are reported in one line that does not contain the secret', async () => {
    const address = `wss://demo:${mark}@127.0.0.1:1`;
    const joinAt = (url: string) => ['join', '--expose', '7', '--nats', url];
    const cluster = (name: string, node: object) => [
      'up',
      file(name, JSON.stringify({ nodes: [{ name: 'a', program: 'a.wasm', ...node }] })),
    ];
    const nats = 'ws://127.0.0.1:1';
    const cases: [args: string[], message: RegExp][] = [
      [['run', '--carrier', `demo:${mark}@127.0.0.1`, 'a.wasm'], /--carrier: expected/],
      [['run', `--carier=${address}`, 'a.wasm'], /unknown option '--carier'/],
      [['run', `--password=${mark}`, 'a.wasm'], /unknown option '--password'/],
      [['run', `-p${mark}`, 'a.wasm'], /unknown option '-p'/],
      [['up', 'a.json', mark], /too many arguments for 'up': expected 1 argument but got 2 \(/],
      [['run', '--network', address, 'a.wasm'], /--network wss:\/\/\*\*\*@/],
      [['run', '--gateway', `wss://127.0.0.1:1/${mark}`, 'a.wasm'], /--gateway: expected/],
      [['run', '--token-file', mark, 'a.wasm'], /--token-file needs a NATS server/],
      [joinAt(`nats://demo:${mark}%@127.0.0.1:1`), /NATS server nats:\/\/127\.0\.0\.1:1 /],
      [joinAt(`http://demo:${mark}@127.0.0.1:1`), /--nats: expected/],
      [[...joinAt(nats), '--password-file', mark], /--password-file: cannot read the file/],
      [[...joinAt(nats), '--credentials', `-----\n${mark.repeat(99)}`], /cannot read the file/],
      [[...joinAt(nats), '--password-file', file('one', mark)], /needs a user name/],
      [[...joinAt(nats), '--token-file', file('two', `a\n${mark}`)], /on one line/],
      [cluster('1.json', { carrier: `nats://demo:${mark}@127.0.0.1:1` }), /carrier: expected/],
      [cluster('2.json', { carrier: { nats, password: [mark] } }), /password: expected/],
      [cluster('3.json', { carrier: { nats, tokenFile: mark } }), /:1:\d+: .*tokenFile: cannot/],
      [cluster('4.json', { gateway: `wss://127.0.0.1:1/${mark}` }), /gateway: expected/],
    ];
    for (const [args, message] of cases) {
      const { status, out, err } = await start(args).result;
      assert.deepEqual([status, out], [125, ''], err);
      assert.match(err, /^backtab: [^\n]+\n$/);
      assert.match(err, message);
      assert.doesNotMatch(err, new RegExp(mark));
    }
  });

  test("a node's own secret comes first, then the flag's, then the environment's", () => {
    const nats = 'wss://nats.example';
    const carriers = (env: NodeJS.ProcessEnv, flag: string | undefined, ...written: unknown[]) => {
      const credentials = new NatsCredentials(env);
      const shared = chooseSecretFile({
        password: ['--password-file', flag],
        token: ['--token-file', undefined],
        credentials: ['--credentials', undefined],
      });
      const nodes = written.map((carrier, i) => ({ name: `n${i}`, program: 'a.wasm', carrier }));
      return parseCluster(
        JSON.stringify({ nodes }),
        join(scratch, 'c.json'),
        authenticator(credentials, shared),
      ).nodes.map(({ description }) => description.carrier);
    };
    const env = () => ({ BACKTAB_NATS_USER: 'u', BACKTAB_NATS_PASSWORD: 'env' });
    const creds = file('a.creds', 'two\nlines\n');
    assert.deepEqual(
      carriers(env(), file('flag', 'flag'), nats, { nats, token: 't' }, 'auto', {
        nats,
        credentialsFile: 'a.creds',
      }),
      [
        { nats, user: 'u', password: 'flag' },
        { nats, token: 't' },
        'auto',
        { nats, credentials: 'two\nlines\n' },
      ],
    );
    assert.deepEqual(carriers(env(), undefined, withUser(nats, 'u'), withUser(nats, 't')), [
      { nats, user: 'u', password: 'env' },
      { nats, token: 't' },
    ]);
    assert.deepEqual(carriers({ BACKTAB_NATS_CREDENTIALS: creds }, undefined, nats), [
      { nats, credentials: 'two\nlines\n' },
    ]);
    assert.throws(
      () => carriers({ ...env(), BACKTAB_NATS_TOKEN: 't' }, undefined, nats),
      /BACKTAB_NATS_PASSWORD and BACKTAB_NATS_TOKEN cannot be used together/,
    );
  });
});
