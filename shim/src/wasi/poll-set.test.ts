import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Readiness } from '../abi/readiness.ts';
import { testHost } from '../host/testing/hosts.ts';
import { createClocks } from './clocks.ts';
import { POLL_SET_DURATION } from './extensions.ts';
import { createIo, ReadinessPollable } from './io.ts';

/** A pollable that the test makes ready, and that counts how often it is asked. */
class Source implements Readiness {
  readonly pollable = new ReadinessPollable(this);
  readonly watchers = new Set<() => void>();
  isReady = false;
  asked = 0;

  ready(): boolean {
    this.asked++;
    return this.isReady;
  }

  watch(callback: () => void): () => void {
    this.watchers.add(callback);
    return () => this.watchers.delete(callback);
  }

  notify(isReady: boolean): void {
    this.isReady = isReady;
    const watchers = [...this.watchers];
    this.watchers.clear();
    for (const watcher of watchers) watcher();
  }
}

function openSet() {
  const set =
    createClocks(testHost)['wasi:clocks/monotonic-clock'].subscribeDuration(POLL_SET_DURATION);
  const io = createIo()['wasi:io/poll'];
  const poll = (...sources: Source[]) => io.poll([set, ...sources.map(({ pollable }) => pollable)]);
  return { set, poll };
}

test('a new poll set can be told from a timer', () => {
  const { set, poll } = openSet();
  assert.equal(set.ready(), true);
  assert.deepEqual(poll(), []);
  assert.equal(set.ready(), false);
});

test('a member is reported once per arming, and idle members are not asked', async () => {
  const { set, poll } = openSet();
  const [idle, busy] = [new Source(), new Source()];
  assert.deepEqual(poll(idle, busy), [0, 1]);
  const blocked = set.block();
  busy.notify(true);
  await blocked;
  assert.deepEqual(poll(), [1]);
  assert.deepEqual(poll(), []);
  assert.deepEqual(poll(busy), [1, 1]);
  assert.equal(idle.asked, 1);
});

test('a member that is notified without being ready stays armed', () => {
  const { poll } = openSet();
  const source = new Source();
  assert.deepEqual(poll(source), [0]);
  source.notify(false);
  assert.deepEqual(poll(), []);
  source.notify(true);
  assert.deepEqual(poll(), [0]);
});

test('a dropped member is neither watched nor reported, and its number is used again', () => {
  const { set, poll } = openSet();
  const [fired, watched] = [new Source(), new Source()];
  assert.deepEqual(poll(fired, watched), [0, 1]);
  fired.notify(true);
  watched.pollable[Symbol.dispose]();
  fired.pollable[Symbol.dispose]();
  assert.equal(watched.watchers.size, 0);
  assert.equal(set.ready(), false);
  assert.deepEqual(poll(new Source()), [0]);
});
