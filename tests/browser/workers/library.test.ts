/** A library in a page: its closed files after a signal, and the report of its exception. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import type * as Backtab from 'backtab';
import { buildEndings, type Endings } from '../../languages/interfaces/support.ts';
import { Pages } from '../../support/pages.ts';
import { browserSetting } from '../../support/settings.ts';
import { PACKAGE } from '../../support/spawned.ts';

const bytes = [...readFileSync(await buildEndings('endings'))];
const pages = await Pages.start(browserSetting());
after(() => pages.stop());
const page = await pages.open();

for (const storage of ['indexeddb', 'opfs'] as const) {
  test(`closed files survive a signal during a call that computes, with ${storage}`, async () => {
    const counts = await page.evaluate(
      async (entry, program, where) => {
        // cast: what the package exports.
        const { openDisk, spawn } = (await import(entry)) as typeof Backtab;
        const count = async (earlier: number, own: number): Promise<number> => {
          const disk = `${where}-${earlier}`;
          const node = spawn<Endings>({ program: new Uint8Array(program), disk, storage: where });
          const { save, compute } = await node.exports;
          for (let i = 0; i < earlier; i++) void save(i, 1);
          compute(earlier, own, false).catch(() => undefined);
          await node.stderr.getReader().read();
          node.kill('SIGTERM');
          await node.exited;
          return (await openDisk(disk).list('/')).filter(({ size }) => size === 5).length;
        };
        return [await count(500, 0), await count(1, 3)];
      },
      PACKAGE,
      bytes,
      storage,
    );
    assert.deepEqual(counts, [500, 4]);
  });
}

test('an uncaught exception reports its type, text and throw', async () => {
  const message = await page.evaluate(
    async (entry, program) => {
      // cast: what the package exports.
      const { spawn } = (await import(entry)) as typeof Backtab;
      const { fail } = await spawn<Endings>({ program: new Uint8Array(program) }).exports;
      return await fail('export').then(() => '', String);
    },
    PACKAGE,
    bytes,
  );
  assert.match(message, /of type std::runtime_error: größe\nin export\n[^]*at \S*ThrowIf/);
});
