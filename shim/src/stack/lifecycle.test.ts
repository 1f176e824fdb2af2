import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualHost } from '../host/testing/hosts.ts';
import { Lifecycle } from './lifecycle.ts';

function running() {
  const [host, events] = [new ManualHost(), new Array<string>()];
  const lifecycle = new Lifecycle(host, () => events.push('end'));
  lifecycle.began();
  const hold = (ms?: number) => lifecycle.hold(() => events.push(`restart at ${host.now()}`), ms);
  return {
    lifecycle,
    events,
    hold,
    pass: (ms: number) => host.advance(ms, () => Promise.resolve()),
  };
}

test('a node restarts once, when the last of its holds is released', async () => {
  const { lifecycle, events, hold, pass } = running();
  const release = hold();
  hold(30);
  lifecycle.exited();
  release();
  await pass(100);
  release();
  assert.deepEqual(events, ['restart at 30']);
});

test('a hold that is released during the run has no effect', () => {
  const { lifecycle, events, hold } = running();
  hold()();
  lifecycle.exited();
  assert.deepEqual(events, ['end']);
});

test('a closed node ends once, with its run, whatever holds it', async () => {
  const { lifecycle, events, hold, pass } = running();
  hold(10);
  lifecycle.close();
  hold(20);
  assert.equal(events.length, 0);
  lifecycle.exited();
  await pass(100);
  lifecycle.close();
  assert.deepEqual(events, ['end']);
});
