import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from './clock.ts';
import { RealHost } from './real-host.ts';

test("a prerendered page's timers begin when it is shown", async (t) => {
  const host = new RealHost();
  const later = sleep(host, 20);
  const document = Object.assign(new EventTarget(), { prerendering: true });
  Reflect.set(globalThis, 'document', document);
  t.after(() => Reflect.deleteProperty(globalThis, 'document'));
  const fired: string[] = [];
  host.after(0, () => fired.push('kept'));
  host.after(0, () => fired.push('cancelled'))();
  await later;
  assert.equal(fired.length, 0);
  document.prerendering = false;
  document.dispatchEvent(new Event('prerenderingchange'));
  // Timers with equal delays fire in order.
  await sleep(host, 0);
  assert.deepEqual(fired, ['kept']);
});
