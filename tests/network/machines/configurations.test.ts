/** The configurations of docs/guide/machines.md, as a newcomer copies them. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import {
  createAccount,
  createOperator,
  createUser,
  encodeAccount,
  encodeOperator,
  encodeUser,
  fmtCreds,
} from '@nats-io/jwt';
import { findBrowser } from '../../../cli/src/browser/browsers.ts';
import { NatsServer } from '../../../shim/src/net/testing/nats-server.ts';
import { blockOf } from '../../packages/docs/blocks.ts';
import { freePort } from '../../../shim/src/net/testing/ports.ts';
import { echoing } from './ports.ts';

const root = resolve(import.meta.dirname, '../../..');

/** The block of the page that begins so, with other words for some of its own. */
function block(beginning: string, ...changes: readonly (readonly [string, string])[]): string {
  let { text } = blockOf(join(root, 'docs/guide/machines.md'), beginning);
  for (const [from, to] of changes) {
    assert(text.includes(from), `the block has ${from}`);
    text = text.replaceAll(from, to);
  }
  return text;
}

function scratchDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-configurations-'));
  t.after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 10 }));
  return directory;
}

async function serverOf(t: TestContext, configuration: string): Promise<NatsServer> {
  const server = await NatsServer.start(configuration);
  t.after(() => server.remove());
  return server;
}

/** Runs the tool until it has joined, or to its end. Returns what it said, and its exit status. */
async function backtab(
  t: TestContext,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<string> {
  const child = spawn(join(root, 'backtab'), args, {
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = once(child, 'close');
  t.after(async () => {
    child.kill();
    await ended;
  });
  let output = '';
  await new Promise<void>((done) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        output += chunk.toString();
        if (output.includes('is in the network')) done();
      });
    }
    void ended.then(() => done());
  });
  return child.exitCode === null ? output : `${output}status ${child.exitCode}\n`;
}

const joined = (name: string): RegExp => new RegExp(`"${name}" .* is in the network "demo"`);

suite('the configurations of docs/guide/machines.md', { timeout: 600_000 }, () => {
  const join7 = ['join', '--network', 'demo', '--expose', '7'];

  test('TLS by an authority of one’s own, and a token', async (t) => {
    const directory = scratchDirectory(t);
    const [native, web, echo] = await Promise.all([freePort(), freePort(), echoing(t)]);
    const host = ['nats.example', 'localhost'] as const;
    execFileSync('bash', ['-c', block('openssl req', host)], { cwd: directory, stdio: 'pipe' });
    // What is set twice has the later value.
    const configuration = block(
      'listen: ',
      ['0.0.0.0:4222', `127.0.0.1:${native}`],
      ['0.0.0.0:443', `127.0.0.1:${web}`],
      ['/etc/nats', directory],
      ['/var/lib/nats', join(directory, 'store')],
    );
    await serverOf(t, configuration);
    const at = (scheme: string, port: number): string =>
      `${scheme}://a-long-secret@localhost:${port}`;
    const trusting = { NODE_EXTRA_CA_CERTS: join(directory, 'ca.pem') };
    const native7 = ['join', '--network', 'demo', '--expose', `7:${echo}`];
    for (const [name, url] of [
      ['by-tls', at('tls', native)],
      ['by-wss', at('wss', web)],
    ] as const) {
      const args = [...native7, '--name', name, '--nats', url];
      assert.match(await backtab(t, args, trusting), joined(name));
      assert.match(
        await backtab(t, args),
        /^backtab: the certificate of the NATS server \S+ is not trusted \(.*\): set NODE_EXTRA_CA_CERTS to .*\nstatus 125\n$/,
      );
    }
    assert.match(
      await backtab(t, [...join7, '--nats', `tls://wrong@localhost:${native}`], trusting),
      /^backtab: the NATS server \S+ refused the credentials \(.*\): check the .*token.*\nstatus 125\n$/,
    );

    // A browser whose user has imported the authority; it takes this server's key alone for trusted.
    const key = execFileSync(
      'bash',
      [
        '-c',
        'openssl x509 -in cert.pem -pubkey -noout | openssl pkey -pubin -outform der | openssl dgst -sha256 -binary | base64',
      ],
      { cwd: directory, encoding: 'utf8' },
    );
    const browser = join(directory, 'browser');
    writeFileSync(
      browser,
      `#!/bin/sh\nexec '${findBrowser('chromium', process.env)}' --ignore-certificate-errors-spki-list=${key.trim()} "$@"\n`,
    );
    chmodSync(browser, 0o755);
    const peer = join(root, 'build/wasm/tests/support/programs/peer.wasm');
    const carrier = ['--network', 'demo', '--carrier', at('wss', web)];
    const call = ['run', ...carrier, peer, 'call', 'by-tls', '7', '100000'];
    const [trusted, untrusted] = await Promise.all([
      backtab(t, call, { BACKTAB_CHROMIUM: browser }),
      backtab(t, call),
    ]);
    assert.equal(trusted, 'sent 100000, back 100000\nstatus 0\n');
    assert.match(
      untrusted,
      /backtab: the NATS server \S+ cannot be reached .* trusts its certificate/,
    );
  });

  test('accounts, whose networks of one name are two', async (t) => {
    const server = await serverOf(t, block('accounts {'));
    const as = (user: string): string => server.nativeUrl.replace('//', `//${user}@`);
    for (const account of ['demo', 'other']) {
      const args = [...join7, '--name', 'same', '--nats', as(`${account}:${account}-secret`)];
      assert.match(await backtab(t, args), /"same" \(10\.0\.0\.1\) is in/);
    }
    assert.match(
      await backtab(t, [...join7, '--nats', as('demo:wrong')]),
      /refused the credentials/,
    );
  });

  test('keys', async (t) => {
    const directory = scratchDirectory(t);
    const [operator, system, account, user] = [
      createOperator(),
      createAccount(),
      createAccount(),
      createUser(),
    ];
    // As `nsc` has them for an account with limits for JetStream.
    const jetStream = { mem_storage: -1, disk_storage: -1, streams: -1, consumer: -1 };
    const rest = { subs: -1, data: -1, payload: -1, imports: -1, exports: -1, conn: -1, leaf: -1 };
    const limits = { ...jetStream, ...rest, wildcards: true };
    const signer = { signer: operator };
    writeFileSync(join(directory, 'operator.jwt'), await encodeOperator('backtab', operator));
    const server = await serverOf(
      t,
      block(
        'operator: ',
        ['/etc/nats', directory],
        ['SYSTEM-ACCOUNT', system.getPublicKey()],
        ['SYSTEM-JWT', await encodeAccount('SYS', system, {}, signer)],
        ['"ACCOUNT"', `"${account.getPublicKey()}"`],
        ['ACCOUNT-JWT', await encodeAccount('demo', account, { limits }, signer)],
      ),
    );
    const credentials = join(directory, 'demo.creds');
    writeFileSync(credentials, fmtCreds(await encodeUser('demo', user, account), user));
    const args = [...join7, '--name', 'keyed', '--nats', server.nativeUrl];
    assert.match(await backtab(t, [...args, '--credentials', credentials]), joined('keyed'));
    assert.match(await backtab(t, args), /refused the credentials/);
    writeFileSync(credentials, readFileSync(credentials, 'utf8').slice(0, 100));
    assert.match(
      await backtab(t, [...args, '--credentials', credentials]),
      /refused the credentials \(unable to parse credentials\)/,
    );
  });
});
