/**
 * Bundles the pages of the demo into build/pages/: `node release/site/pages.mjs`. The programs it runs are
 * built by CMake; `site/demo.ts` serves both.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { bundle, root } from '../bundling/bundle.ts';
import { writeNotices } from '../bundling/notices.mjs';
import { buildServiceWorker } from '../bundling/service-worker.mjs';
import { buildWorker } from '../bundling/worker.mjs';
import { siteHeader } from '../../site/header.ts';
import { readExamples } from '../../site/playground/examples.ts';
import { buildNames, statusAddress } from '../../site/src/build-status.ts';

process.chdir(root);
const output = 'build/pages';

const scripts = await bundle({
  entryPoints: {
    main: 'site/src/main.ts',
    playground: 'site/src/playground/main.ts',
    run: 'site/src/run/main.ts',
    gallery: 'site/src/gallery/main.ts',
    cluster: 'site/src/cluster/main.ts',
    simulator: 'site/src/simulator/main.ts',
    replay: 'site/src/replay/main.ts',
    'replay-worker': 'site/src/replay/worker.ts',
  },
  outdir: output,
  minify: true,
  sourcemap: true,
  define: {
    EXAMPLES: JSON.stringify(readExamples()),
    SAMPLE_SOURCE: JSON.stringify(readFileSync('site/sample/tickets.c', 'utf8')),
  },
});
// The node's worker must lie beside the module that starts it.
const worker = await buildWorker(output, { minify: true, sourcemap: true });
writeNotices([scripts, ...worker, await buildServiceWorker(output)], join(output, 'LICENSES.txt'));
await bundle({
  entryPoints: {
    main: 'site/src/main.css',
    building: 'site/src/building.css',
    playground: 'site/src/playground/playground.css',
    run: 'site/src/run/run.css',
    gallery: 'site/src/gallery/gallery.css',
    cluster: 'site/src/cluster/cluster.css',
    simulator: 'site/src/simulator/simulator.css',
    replay: 'site/src/replay/replay.css',
  },
  outdir: output,
  minify: true,
});
mkdirSync(join(output, 'builds'), { recursive: true });
for (const name of buildNames) {
  writeFileSync(join(output, statusAddress(name)), JSON.stringify({ state: 'built' }));
}
/** Their names on the server, and where they come from. */
const pages = {
  index: 'cluster/cluster',
  building: 'building',
  server: 'index',
  playground: 'playground/playground',
  run: 'run/run',
  gallery: 'gallery/gallery',
  simulator: 'simulator/simulator',
  replay: 'replay/replay',
};
/** Reads an HTML file together with the parts that it shares with other pages. */
function expand(file) {
  return readFileSync(`site/src/${file}`, 'utf8')
    .replaceAll(/<!-- include (\S+) -->/g, (_, part) => expand(part))
    .replace(/<!-- header (?:([\w ]+) )?-->/, (_, section) => siteHeader('', section));
}
for (const [name, source] of Object.entries(pages)) {
  writeFileSync(join(output, `${name}.html`), expand(`${source}.html`));
}
