/** One long file of node:test, which calls `seed` near its end. */
import type { ServerProject } from '../../release/servers/packed.ts';
import { median } from '../support/report.ts';
import { costOf } from './cost.ts';
import { PACKAGE } from './project.ts';
import { OWN_DATABASE, TEST_BODY } from './vitest.ts';

export const RESETS = 500;

/** So many tests come after the seed, and are compared with as many just before it. */
const SEEDED = 100;

const files = {
  'servers.mjs': `import { forNodeTest } from 'backtab/test';
    forNodeTest({ '${PACKAGE}': { migrations: 'schema.sql' } });`,
  'database.mjs': OWN_DATABASE,
  'all.test.mjs': `import { before, describe, test } from 'node:test';
    import { server } from 'backtab/test';
    ${TEST_BODY}
    let endMs = 0;
    function define(count) {
      for (let index = 0; index < count; index++) test('test ' + index, async () => {
        console.log('waited', performance.now() - endMs);
        await body(index);
        endMs = performance.now();
      });
    }
    describe('plain', () => define(${RESETS - SEEDED}));
    describe('seeded', () => {
      before(() => server().seed(() => server().query('create table seeded as select generate_series(1, 1000)')));
      define(${SEEDED});
    });`,
};

/** Resolves to the pool's final size, and the median times between two tests. */
export async function measureResets(
  project: ServerProject,
): Promise<Record<'poolMiB' | 'plainMs' | 'seededMs', number>> {
  const command = [process.execPath, '--test', '--import', './servers.mjs'];
  const success = new RegExp(`pass ${RESETS}$`, 'm');
  const { poolMiB, printed } = await costOf(project, { files, command, success });
  const waits = Array.from(printed.matchAll(/waited (\S+)/g), ([, ms]) => Number(ms));
  return {
    poolMiB,
    plainMs: median(waits.slice(-2 * SEEDED, -SEEDED)),
    seededMs: median(waits.slice(-SEEDED)),
  };
}
