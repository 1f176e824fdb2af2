import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../host/testing/hosts.ts';
import { hostAddress, loopbacks, MAX_HOST } from './address.ts';
import { LoopbackServers } from './loopback.ts';
import { Outside } from './outside/outside.ts';
import { FIRST_EPHEMERAL, LAST_EPHEMERAL, Ports } from './ports.ts';

const owner = { sharing: { reuseAddress: false, reusePort: false } };
const at = (host: number, port = 80) => ({ address: hostAddress('ipv4', host), port });

for (const address of Object.values(loopbacks)) {
  test(`others reach a server on the loopback of ${address.family} only if it is exposed`, () => {
    const reach = (isExposed: boolean, client: number) => {
      const warnings: string[] = [];
      const loopback = new LoopbackServers(isExposed, (message) => warnings.push(message));
      const ports = new Ports(testHost, loopback, undefined);
      ports.bind({ address, port: 80 }, owner);
      const found = [80, 80, 81].map((port) => ports.findServer(at(1, port), at(client), Boolean));
      return { found: found.filter(Boolean).length, warnings: warnings.length };
    };
    assert.deepEqual(reach(true, MAX_HOST), { found: 2, warnings: 0 });
    assert.deepEqual(reach(false, MAX_HOST), { found: 0, warnings: 1 });
    assert.deepEqual(reach(false, 2), { found: 0, warnings: 0 });
  });
}

test('an ephemeral port leads outside only if all do', () => {
  const allocator = (destination: string) => {
    const options = { gateway: 'ws://gateway.invalid/', connect: [destination] };
    const outside = new Outside(testHost, options, assert.fail);
    const ports = new Ports(testHost, new LoopbackServers(), outside);
    return () => ports.bind({ address: loopbacks.ipv4, port: 0 }, owner).address.port;
  };
  const all = Array.from(
    { length: LAST_EPHEMERAL - FIRST_EPHEMERAL },
    allocator('127.0.0.1:40000'),
  );
  assert.ok(!all.includes(40_000));
  assert.ok(allocator('localhost')() >= FIRST_EPHEMERAL);
});
