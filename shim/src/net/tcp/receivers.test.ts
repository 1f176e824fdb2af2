import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesOfId } from '../frame.ts';
import { Receivers } from './receivers.ts';

test('tokens that differ in any byte have their own receivers, until those are removed', () => {
  const receivers = new Receivers<string>();
  const tokens = Array.from({ length: 16 }, (_, at) =>
    '01'.padStart(2 * at + 2, '0').padEnd(32, '0'),
  );
  const find = (token: string) =>
    receivers.find(new DataView(Uint8Array.from([9, ...bytesOfId(token)]).buffer), 1);
  const removers = tokens.map((token) => receivers.add(token, token));
  assert.equal(find('0'.repeat(32)), undefined);
  for (const [index, remove] of removers.entries()) {
    assert.deepEqual(
      tokens.map(find),
      tokens.map((token, each) => (each < index ? undefined : token)),
    );
    remove();
  }
});
