import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { Clients } from './clients.ts';

/** A browser with these pages, which answers in a later task with what was true at the question. */
function browserWith(...ids: string[]) {
  const open = new Set(ids);
  const asked: string[] = [];
  const clients = new Clients((id) => {
    asked.push(id);
    return nextTask(open.has(id) ? { id, url: id, postMessage: () => undefined } : undefined);
  });
  const request = (id: string) => {
    const controller = new AbortController();
    clients.abortOrphans(id);
    return { signal: controller.signal, answer: clients.watch(id, controller) };
  };
  return { open, asked, clients, request };
}

test('the requests of one page ask the browser once', async () => {
  const { asked, clients, request } = browserWith('a');
  for (let count = 0; count < 100; count++) {
    assert.equal((await clients.find('a'))?.id, 'a');
    request('a');
  }
  assert.deepEqual(asked, ['a']);
});

test('a page that was not found is looked up again', async () => {
  const { open, clients } = browserWith();
  assert.equal(await clients.find('a'), undefined);
  open.add('a');
  assert.equal((await clients.find('a'))?.id, 'a');
});

test('the unanswered requests of a page are aborted if it goes, also during a check', async () => {
  const { open, asked, request } = browserWith('a', 'b');
  const [answered, ...pending] = [request('a'), request('a'), request('a')];
  answered.answer();
  const other = request('b');
  open.delete('a');
  for (let count = 0; count < 100; count++) request('b');
  await nextTask();
  await nextTask();
  assert.deepEqual(
    [answered, other, ...pending].map(({ signal }) => signal.aborted),
    [false, false, true, true],
  );
  assert.deepEqual(asked, ['a', 'a']);
});
