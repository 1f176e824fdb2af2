/**
 * The suite `queries`: `server.query` from a page, beside PGlite in its own worker. Both keep their data in memory.
 * The second baseline is PGlite behind one bare message for each query, which other tabs could not share.
 */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Postgres from '../../ports/postgres-18/server.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { startFreshBrowser } from '../../tests/support/browser.ts';
import { PageServer } from '../../tests/support/page-server.ts';
import { installPeers } from '../support/build.ts';
import { Figures } from '../support/figures.ts';
import { output } from '../support/report.ts';
import { report } from '../support/rows.ts';

const ROUNDS = 3;
const PGLITE = '/node_modules/@electric-sql/pglite/dist';
const OURS = 'backtab';
const peers = {
  'PGlite in its worker': '/pglite.js',
  'PGlite behind `postMessage`': '/bare.js',
};
const entries = { [OURS]: '/node_modules/@backtab/postgres-18/index.js', ...peers };
const works = [
  'PostgreSQL 18: 1,000 short queries, after the start',
  'PostgreSQL 18: 1,000 more short queries',
];

/** Runs in the page. Every fourth query is an `INSERT`, and the others read that row. Resolves to milliseconds. */
async function measure(entry: string): Promise<number[]> {
  // cast: PGlite has the same method.
  const database = await ((await import(entry)) as typeof Postgres).start();
  await database.query('CREATE TABLE notes (id int PRIMARY KEY, body text)');
  const times = [];
  for (const first of [0, 1000]) {
    const startMs = performance.now();
    for (let id = first; id < first + 1000; id += 4) {
      await database.query('INSERT INTO notes VALUES ($1, $2)', [id, `note ${id}`]);
      for (let read = 0; read < 3; read++) {
        const { rows } = await database.query('SELECT * FROM notes WHERE id = $1', [id]);
        if (rows[0]?.['body'] !== `note ${id}`) throw new Error(`${entry} has lost a row`);
      }
    }
    times.push(performance.now() - startMs);
  }
  return times;
}

installPeers('queries');
using project = new ServerProject();
const { directory } = project;
await project.install('postgres-18');
symlinkSync(
  join(output, 'queries/node_modules/@electric-sql'),
  join(directory, 'node_modules/@electric-sql'),
);
writeFileSync(
  join(directory, 'pglite.js'),
  `import { PGliteWorker } from '${PGLITE}/worker/index.js';
  export const start = () => PGliteWorker.create(new Worker('/pglite-worker.js', { type: 'module' }));`,
);
writeFileSync(
  join(directory, 'pglite-worker.js'),
  `import { PGlite } from '${PGLITE}/index.js';
  import { worker } from '${PGLITE}/worker/index.js';
  worker({ init: () => PGlite.create() });`,
);
writeFileSync(
  join(directory, 'bare.js'),
  `const worker = new Worker('/bare-worker.js', { type: 'module' });
  const query = (...args) => new Promise((resolve) => {
    worker.onmessage = ({ data }) => resolve(data);
    worker.postMessage(args);
  });
  export const start = () => ({ query });`,
);
writeFileSync(
  join(directory, 'bare-worker.js'),
  `import { PGlite } from '${PGLITE}/index.js';
  const database = new PGlite();
  onmessage = async ({ data }) => postMessage(await database.query(...data));`,
);

const figures = new Figures();
const files = await PageServer.start({ directory });
try {
  for (let round = 0; round < ROUNDS; round++) {
    for (const [side, entry] of Object.entries(entries)) {
      // A browser would keep the optimized code of the last round.
      const fresh = await startFreshBrowser('chromium', false);
      try {
        const page = await fresh.browser.newPage();
        await page.goto(files.origin);
        const imports = { backtab: '/node_modules/backtab/shim/dist/index.js' };
        await page.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) });
        const times = await page.evaluate(measure, entry);
        works.forEach((what, index) => figures.add(what, side, times[index] ?? NaN));
      } finally {
        await fresh.close();
      }
    }
  }
} finally {
  files.stop();
}
for (const what of works)
  for (const name of Object.keys(peers))
    report({
      ...{
        table: 'servers',
        what,
        where: 'Chromium',
        client: 'its page, with `query`',
        unit: 'ms',
      },
      value: figures.median(what, OURS),
      baseline: { name, value: figures.median(what, name) },
    });
