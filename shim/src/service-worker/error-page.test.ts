import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NetError } from '../net/errors.ts';
import { explain } from './error-page.ts';
import { GatewayError } from './gateway.ts';

const directory = {
  nodes: [
    { id: '1', name: 'web', host: 5 },
    { id: '2', name: 'local', host: 6 },
    // The gateway itself.
    { id: '3', name: 'node-65534', host: 65534 },
  ],
  leases: new Set([5, 6, 65534]),
  listeners: new Set(['10.0.0.5:8080', '[fd00:b7ab::5]:8080', '10.0.0.5:81']),
};

function remedy(code: 'ENOTFOUND' | 'ECONNREFUSED', host: string, snapshot = directory): string {
  const site = { network: 'demo', host, port: 80 };
  return explain(new GatewayError(site, new NetError(code, 'x')), snapshot).remedy;
}

test('who else could be meant', () => {
  assert.match(remedy('ENOTFOUND', 'wep'), /Running servers: “web”\.$/);
  const nobody = { ...directory, listeners: new Set<string>() };
  assert.match(remedy('ENOTFOUND', 'wep', nobody), /No servers are running in this network\.$/);
});

test('which ports a node has instead', () => {
  for (const host of ['web', 'web.demo.internal', '10.0.0.5', 'fd00:b7ab::5']) {
    assert.match(remedy('ECONNREFUSED', host), /It listens on 81, 8080\./, host);
  }
  assert.match(remedy('ECONNREFUSED', 'local'), /0\.0\.0\.0/);
});
