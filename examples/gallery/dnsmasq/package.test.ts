import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { test } from 'node:test';
import type * as Dnsmasq from '../../../servers/src/dnsmasq.ts';
import { ServerProject } from '../../../servers/testing.ts';
import { buildProgram } from '../testing.ts';

test('the package @backtab/dnsmasq', { skip: buildProgram('dnsmasq') ?? false }, async () => {
  using project = new ServerProject();
  const { start } = await project.load<typeof Dnsmasq>('dnsmasq');
  await using dnsmasq = await start({
    hosts: { 'db.test': '192.0.2.1' },
    config: 'txt-record=db.test,hi',
  });
  const resolver = new Resolver();
  resolver.setServers([`${dnsmasq.host}:${dnsmasq.port}`]);
  assert.deepEqual(await resolver.resolve4('db.test'), ['192.0.2.1']);
  assert.deepEqual(await resolver.resolveTxt('db.test'), [['hi']]);
});
