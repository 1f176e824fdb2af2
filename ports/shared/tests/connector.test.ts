import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from 'backtab/server';
import { Connector } from '../client/connector.ts';
import { coded } from '../client/errors.ts';

test('a refused connection is tried again under fake timers', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  let attempts = 0;
  const connector = new Connector({
    url: 'postgres://server',
    exited: new Promise(() => undefined),
    sleep,
    connect: () =>
      ++attempts < 3
        ? Promise.reject(coded('ECONNREFUSED', 'the server restarts'))
        : Promise.resolve(new TransformStream()),
  });
  assert.equal(await connector.open(() => Promise.resolve('logged in'), /^$/), 'logged in');
  assert.equal(attempts, 3);
});
