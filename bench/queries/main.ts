/**
 * The suite `queries`: `server.query` from a page, in memory and on a durable disk. One baseline is PGlite in its own
 * worker. The others are PGlite behind one bare message for each query, which other tabs could not share.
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
const PACKAGE = '/node_modules/@backtab/postgres-18/index.js';

/** A module, and the options for its `start`. */
type Side = readonly [entry: string, options: object];

/** What is measured on one database. */
interface Series {
  readonly works: readonly string[];
  /** Whether a work ends early after five seconds, and its figure is the time of one query. */
  readonly isSampled: boolean;
  readonly sides: Readonly<Record<string, Side>>;
}

const allSeries: readonly Series[] = [
  {
    works: [
      'PostgreSQL 18: 1,000 short queries, after the start',
      'PostgreSQL 18: 1,000 more short queries',
    ],
    isSampled: false,
    sides: {
      [OURS]: [PACKAGE, {}],
      'PGlite in its worker': ['/pglite.js', {}],
      'PGlite behind `postMessage`': ['/bare.js', {}],
    },
  },
  {
    works: ['PostgreSQL 18: a short query on a durable disk'],
    isSampled: true,
    sides: {
      [OURS]: [PACKAGE, { disk: 'notes' }],
      'PGlite on IndexedDB': ['/bare.js', { dataDir: 'idb://notes' }],
      'PGlite with `relaxedDurability`': [
        '/bare.js',
        { dataDir: 'idb://notes', relaxedDurability: true },
      ],
    },
  },
];

/** Runs in the page. Every fourth query is an `INSERT`, and the others read that row. Resolves to milliseconds. */
async function measure([entry, options]: Side, { works, isSampled }: Series): Promise<number[]> {
  // cast: PGlite has the same method.
  const database = await ((await import(entry)) as typeof Postgres).start(options);
  await database.query('CREATE TABLE notes (id int PRIMARY KEY, body text)');
  const times = [];
  for (const first of works.map((_, index) => index * 1000)) {
    const startMs = performance.now();
    let id = first;
    for (; id < first + 1000 && !(isSampled && performance.now() - startMs > 5000); id += 4) {
      await database.query('INSERT INTO notes VALUES ($1, $2)', [id, `note ${id}`]);
      for (let read = 0; read < 3; read++) {
        const { rows } = await database.query('SELECT * FROM notes WHERE id = $1', [id]);
        if (rows[0]?.['body'] !== `note ${id}`) throw new Error(`${entry} has lost a row`);
      }
    }
    times.push((performance.now() - startMs) / (isSampled ? id - first : 1));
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
  export const start = (options) => query(options).then(() => ({ query }));`,
);
writeFileSync(
  join(directory, 'bare-worker.js'),
  `import { PGlite } from '${PGLITE}/index.js';
  onmessage = async ({ data: [options] }) => {
    const database = await PGlite.create(options);
    onmessage = async ({ data }) => postMessage(await database.query(...data));
    postMessage('ready');
  };`,
);

const runs = allSeries.flatMap((series) =>
  Object.entries(series.sides).map(([name, side]) => ({ series, name, side })),
);
const figures = new Figures();
const files = await PageServer.start({ directory });
try {
  for (let round = 0; round < ROUNDS; round++) {
    for (const { series, name, side } of runs) {
      // A browser would keep the optimized code of the last round.
      const fresh = await startFreshBrowser('chromium', false);
      try {
        const page = await fresh.browser.newPage();
        await page.goto(files.origin);
        const imports = { backtab: '/node_modules/backtab/shim/dist/index.js' };
        await page.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) });
        const times = await page.evaluate(measure, side, series);
        series.works.forEach((what, index) => figures.add(what, name, times[index] ?? NaN));
      } finally {
        await fresh.close();
      }
    }
  }
} finally {
  files.stop();
}
for (const [what, sides] of allSeries.flatMap(({ works, sides }) =>
  works.map((each) => [each, sides] as const),
))
  for (const name of Object.keys(sides).filter((each) => each !== OURS))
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
