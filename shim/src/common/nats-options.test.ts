import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonError, JsonValue } from '../json.ts';
import { carrier, nativeNatsServer } from './nats-options.ts';

test('errors in NATS options do not quote a password or token', () => {
  for (const raw of [
    'https://demo:hunter2@nats.example',
    'demo:hunter2@nats.example',
    'wss://demo:hunter2@',
    'wss://demo:hunter2',
    'wss://hunter2/x@nats.example',
    'wss://nats.example,http://hunter2@nats.example',
    { nats: 'nats://hunter2@nats.example' },
    { nats: 'wss://nats.example', password: 20_242 },
  ]) {
    for (const read of [carrier, nativeNatsServer]) {
      assert.throws(
        () => read(new JsonValue(raw)),
        (error) => error instanceof JsonError && !/hunter2|20242/.test(error.message),
      );
    }
  }
});

test('credentials in the member `nats` are moved out of it', () => {
  assert.deepEqual(carrier(new JsonValue({ nats: 'wss://demo:100%@nats.example' })), {
    nats: 'wss://nats.example',
    user: 'demo',
    password: '100%',
  });
});
