import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../random.ts';
import { CachedFile } from './cached-file.ts';
import { Contents, PAGE_SIZE } from './contents.ts';
import { Order } from './order.ts';

const order = new Order();
const page = (index: number) => ({ begin: index * PAGE_SIZE, end: (index + 1) * PAGE_SIZE });
const pages = (count: number, byte: number) => new Uint8Array(count * PAGE_SIZE).fill(byte);

/** What a power loss can leave after `work`, with the first byte of each page. */
function outcomes(work: (file: CachedFile, random: Random) => void): string {
  const found = new Set<string>();
  for (let seed = 1; seed <= 200; seed++) {
    const [file, random] = [new CachedFile(new Contents()), new Random(seed)];
    work(file, random);
    file.losePower('/f', file.chooseOutcome(random));
    const length = Math.ceil(file.contents.size / PAGE_SIZE);
    found.add(Array.from({ length }, (_, index) => file.contents.page(index)[0]).join(''));
  }
  return [...found].sort().join(' ');
}

test('a sync of a range keeps its pages and the size that they need, and nothing else', () => {
  const found = outcomes((file) => {
    file.write(order, 0, pages(1, 1));
    file.write(order, PAGE_SIZE, pages(2, 2));
    file.writeBack(order.mark, page(1));
  });
  assert.equal(found, '02 020 022 12 120 122');
});

test('it keeps truncations, and what they have cut off stays away', () => {
  const found = outcomes((file) => {
    file.write(order, 0, pages(3, 1));
    file.resize(order, 2 * PAGE_SIZE);
    file.resize(order, 4 * PAGE_SIZE);
    file.writeBack(order.mark, page(0));
  });
  assert.equal(found, '1000 1100');
});

test('an fsync that it overtakes covers the earlier writes only', () => {
  const found = outcomes((file) => {
    file.write(order, 0, pages(3, 1));
    const { mark } = order;
    file.write(order, 0, pages(2, 2));
    file.writeBack(order.mark, page(1));
    file.writeBack(mark);
  });
  assert.equal(found, '121 221');
});

test('its failure forgets no other page', () => {
  const found = outcomes((file, random) => {
    file.write(order, 0, pages(3, 1));
    file.failWriteBack(order.mark, page(1), random);
    file.writeBack(order.mark);
  });
  assert.equal(found, '101');
});
