/**
 * What the gateway lets through. Names and connections are the tests' own: nothing is looked up, and
 * nothing is sent anywhere.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { suite, test } from 'node:test';
import { closeReason, Refusal } from '../../net/outside/wisp.ts';
import { guardedConnector } from './connect.ts';
import { Guard } from './guard.ts';

const names: Readonly<Record<string, readonly string[]>> = {
  'public.example': ['93.184.216.34', '2606:2800:21f::1'],
  'inside.example': ['192.168.1.5'],
  'mixed.example': ['93.184.216.34', '127.0.0.1'],
  'self.example': ['93.184.216.99'],
  localhost: ['127.0.0.1', '::1'],
  'neighbour.example': ['93.184.216.100'],
  'neighbour6.example': ['2606:2800:21f:7::2'],
  'compatible.example': ['::10.1.2.3'],
  'xn--bcher-kva.example': ['93.184.216.34'],
};

const parts = {
  resolve: (name: string) =>
    names[name] ? Promise.resolve(names[name]) : Promise.reject(new Error('ENOTFOUND')),
  own: () => [
    ...['127.0.0.1/8', '::1/128', '93.184.216.99/28', '2606:2800:21f:7::1/64'],
    ...['93.184.217.1', '93.184.218.1/0'],
  ],
};

/** What a gateway with these destinations connects to; the reason in words when it refuses. */
async function dialled(
  allowed: readonly string[],
  host: string,
  { trustsNames = false } = {},
): Promise<readonly string[]> {
  const guard = new Guard(allowed, { trustsNames, parts });
  const results = { tcp: [] as string[], udp: [] as string[] };
  for (const protocol of ['tcp', 'udp'] as const) {
    const dial = (address: string): Promise<never> => {
      results[protocol].push(address);
      return Promise.reject(new Error('the test connects to nothing'));
    };
    const connector = guardedConnector(guard, { tcp: dial, udp: dial });
    const connecting =
      protocol === 'tcp'
        ? connector.tcp(host, 80, new AbortController().signal)
        : connector.udp(host, 80);
    await assert.rejects(connecting, (error) => {
      assert(error instanceof Refusal);
      if (results[protocol].length === 0) results[protocol].push(error.message);
      return true;
    });
  }
  assert.deepEqual(results.tcp, results.udp);
  return results.tcp;
}

suite('the guard of gateways', () => {
  test('connects to the addresses that it has checked, in their order', async () => {
    assert.deepEqual(
      await dialled(['public.example:80'], 'Public.example.'),
      names['public.example'],
    );
    assert.deepEqual(await dialled(['*.example:80'], 'public.example'), names['public.example']);
    assert.deepEqual(await dialled(['*'], '93.184.216.34'), ['93.184.216.34']);
  });

  test('tries the next address while one does not answer', { timeout: 30_000 }, async () => {
    const socket = new Socket();
    let silent: AbortSignal | undefined;
    const connector = guardedConnector(new Guard(['*'], { parts }), {
      tcp: async (address, _port, signal) => {
        if (address.includes(':')) return socket;
        silent = signal;
        await once(signal, 'abort');
        throw new Error('given up');
      },
      udp: () => assert.fail(),
    });
    assert.equal(await connector.tcp('public.example', 80, new AbortController().signal), socket);
    assert.equal(silent?.aborted, true);
  });

  test('gives up without waiting for the resolver', { timeout: 30_000 }, async () => {
    const resolve = (): Promise<never> => new Promise(() => undefined);
    const guard = new Guard(['*'], { parts: { ...parts, resolve } });
    const connector = guardedConnector(guard, {
      tcp: () => assert.fail(),
      udp: () => assert.fail(),
    });
    const timeout = new AbortController();
    const connecting = connector.tcp('public.example', 80, timeout.signal);
    timeout.abort();
    await assert.rejects(connecting, Refusal);
  });

  test('refuses what no destination says', async () => {
    const refused = (host: string) => [`${host}:80 is not allowed`];
    assert.deepEqual(
      await dialled(['public.example:443'], 'public.example'),
      refused('public.example'),
    );
    assert.deepEqual(await dialled(['public.example'], '93.184.216.34'), refused('93.184.216.34'));
    assert.deepEqual(await dialled([], 'public.example'), refused('public.example'));
  });

  test('refuses names that lead to this machine or a private network', async () => {
    for (const [name, address] of [
      ['inside.example', '192.168.1.5'],
      ['mixed.example', '127.0.0.1'],
      ['self.example', '93.184.216.99'],
      ['localhost', '127.0.0.1'],
      ['neighbour.example', '93.184.216.100'],
      ['neighbour6.example', '2606:2800:21f:7::2'],
      ['compatible.example', '::10.1.2.3'],
    ] as const) {
      const why = [`${name}:80 resolves to ${address}, which is not public`];
      assert.deepEqual(await dialled([`${name}:80`, '*'], name), why);
    }
  });

  test('refuses addresses that are not public, in every form, unless a destination says them', async () => {
    for (const address of [
      ...['127.0.0.1', '127.9.9.9', '0.0.0.0', '10.1.2.3', '172.16.0.1', '192.168.0.1'],
      ...['169.254.1.1', '100.64.0.1', '198.18.0.1', '224.0.0.1', '255.255.255.255'],
      ...['::', '::1', 'fe80::1', 'fd00::1', 'ff02::1', '::ffff:127.0.0.1', '::ffff:a01:203'],
      ...['64:ff9b::a01:203', '2002:a01:203::1', '93.184.216.99'],
      // Outside 2000::/3.
      ...['::a01:203', '::93.184.216.34', '1fff:ffff::1', '4000::1', 'e000::1', 'fe00::1'],
      // Tunnels to IPv4: Teredo and ISATAP.
      ...['2001:0:a01:203::1', '2606:2800::5efe:10.1.2.3', '2606:2800::200:5efe:a01:203'],
      // This machine's subnets.
      ...['93.184.216.96', '93.184.216.111', '2606:2800:21F:7:0:0:0:FFFF'],
      ...['93.184.217.1', '93.184.218.1'],
    ]) {
      assert.deepEqual(await dialled(['*'], address), [`${address}:80 is not allowed`]);
      const said = address.includes(':') ? `[${address}]:80` : `${address}:80`;
      assert.deepEqual(await dialled(['*', said], address), [address]);
    }
  });

  test("allows the public addresses next to this machine's subnets", async () => {
    for (const address of [
      ...['93.184.216.95', '93.184.216.112', '93.184.217.2', '93.184.218.2'],
      ...['2606:2800:21f:8::1', '2000::1'],
    ]) {
      assert.deepEqual(await dialled(['*'], address), [address]);
    }
  });

  test('passes no invalid host name to the resolver', async (context) => {
    const resolve = context.mock.fn(() => Promise.resolve(['93.184.216.34']));
    const guard = new Guard(['*', '*.example'], {
      trustsNames: true,
      parts: { ...parts, resolve },
    });
    for (const host of [
      ...Array.from('\0\t\n\r\x1b\x7f\x85 \xa0/\\:@#?%*,\ufffd').flatMap((character) => [
        `other.test${character}.example`,
        `bücher${character}.example`,
        `a.example${character}`,
      ]),
      ...['', '.', '.example', 'a..example', 'a.example..', '-a.example', 'a-.example'],
      ...[`${'a'.repeat(64)}.example`, `${'a.'.repeat(124)}example`, 'a\0.localhost'],
      ...['2130706433', '0x7f.1', '127.1', '0177.0.0.1', '127.0.0.01', '127.0.0.1.', '1.2.3.4.5'],
      ...['a.0x10', '１２７.０.０.１', '[::1]', '127.0.0.1 .example'],
    ]) {
      const expected = { reason: closeReason.invalid };
      await assert.rejects(guard.addressesOf(host, 80), expected, JSON.stringify(host));
    }
    assert.equal(resolve.mock.callCount(), 0);
  });

  test('checks and resolves an international name in its ASCII form', async () => {
    assert.deepEqual(await dialled(['bücher.example'], 'Bücher.example'), ['93.184.216.34']);
  });

  test('lets an operator allow a name that leads inside by saying its address', async () => {
    const allowed = ['inside.example:80', '192.168.1.0/24:80'];
    assert.deepEqual(await dialled(allowed, 'inside.example'), ['192.168.1.5']);
  });

  test('trusts names that the user of this machine has said, but no patterns', async () => {
    const options = { trustsNames: true };
    assert.deepEqual(await dialled(['localhost:80'], 'localhost', options), names['localhost']);
    assert.deepEqual(await dialled(['inside.example'], 'inside.example', options), ['192.168.1.5']);
    assert.deepEqual(await dialled(['*.example'], 'inside.example', options), [
      'inside.example:80 resolves to 192.168.1.5, which is not public',
    ]);
  });
});
