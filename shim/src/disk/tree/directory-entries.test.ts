import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testSeeds } from '../../host/testing/seeds.ts';
import { Random } from '../testing/random.ts';
import { DirectoryEntries } from './directory-entries.ts';

for (const seed of testSeeds(10)) {
  test(`a cursor gives the names that existed all the time, once and in order, seed ${seed}`, () => {
    const random = new Random(seed);
    const entries = new DirectoryEntries<number>();
    const model = new Map<string, number>();
    const open = () => ({ cursor: entries.cursor(), ahead: new Set(model.keys()) });
    const listings = [open(), open(), open()];
    for (let step = 0; step < 3000; step++) {
      const name = String(random.below(12));
      const action = random.below(20);
      if (action < 6) {
        for (const each of [entries, model]) each.set(name, step);
      } else if (action < 13) {
        for (const each of [entries, model, ...listings.map(({ ahead }) => ahead)])
          each.delete(name);
      } else if (action < 15) {
        listings[random.below(3)] = open();
      } else {
        const { cursor, ahead } = random.pick(listings);
        const expected = [...ahead].slice(0, 3).map((each) => [each, model.get(each)]);
        assert.deepEqual(cursor.peek(3), expected);
        cursor.advance();
        ahead.delete([...ahead][0] ?? '');
      }
      assert.deepEqual([...entries], [...model]);
    }
  });
}
