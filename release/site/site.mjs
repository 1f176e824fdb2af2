/**
 * Makes static files of the demo and the docs in build/site/, for any host and any path on it: `make site`. After the
 * first visit they work without a network.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import process from 'node:process';
import { bundle, root } from '../bundling/bundle.ts';
import { toolchain } from '../../builder/checkout.ts';
import { bundleOf } from '../../site/applications.ts';
import { Gallery } from '../../site/gallery.ts';

process.chdir(root);
const output = 'build/site';
const programs = [
  ...['examples/kv/kv-server', 'examples/kv/kv-client'],
  ...['raft-wasm/raftd', 'raft-storage/raftlog', 'raft-sim/witness', 'raft-sim/simulate'],
];

rmSync(output, { recursive: true, force: true });
mkdirSync(join(output, 'programs'), { recursive: true });
for (const program of programs) {
  cpSync(`build/wasm/${program}.wasm`, join(output, 'programs', `${basename(program)}.wasm`));
}
/** Lists the files below a directory, relative to it. */
function filesIn(directory) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort();
}

/** Copies built pages into a directory of the site, and makes each register the service worker. */
function copyPages(from, to) {
  for (const file of filesIn(from).filter((name) => !name.endsWith('.map'))) {
    const target = join(output, to, file);
    cpSync(join(from, file), target);
    if (!file.endsWith('.html')) continue;
    const worker = relative(dirname(target), join(output, 'offline.js'));
    const register = `<script>navigator.serviceWorker?.register('${worker}');</script>`;
    writeFileSync(target, readFileSync(target, 'utf8').replace('</head>', `${register}</head>`));
  }
}
copyPages('build/pages', '.');
for (const file of ['building.html', 'building.css']) rmSync(join(output, file));
execFileSync(process.execPath, ['site/sample/build.ts', join(output, 'sample-failure.json')]);
copyPages('build/docs', 'docs');

const gallery = new Gallery(process.cwd());
await gallery.restore();
const entries = gallery
  .entries()
  .map((entry) => ({ ...entry, build: `${entry.build} && make site` }));
for (const { title, build } of entries.filter(({ isBuilt, missing }) => isBuilt && missing)) {
  console.error(`backtab: the gallery's ${title} may be outdated; run: ${build}`);
}
writeFileSync(join(output, 'gallery.json'), JSON.stringify(entries));
// The gallery's programs and the compiler come later: they are too large to download on the first visit.
const files = filesIn(output);
for (const [address, path] of gallery.files) cpSync(path, join(output, decodeURI(address)));
for (const { id, isBuilt, page } of entries) {
  if (isBuilt && page) cpSync(bundleOf('.', id), join(output, page), { recursive: true });
}
cpSync(join(toolchain, 'sysroot/share/licenses'), join(output, 'licenses'), { recursive: true });
cpSync('LICENSE', join(output, 'licenses/LICENSE'));
// `make site` builds the compiler; the tests do without it.
if (existsSync('build/compiler')) {
  cpSync('build/compiler', join(output, 'compiler'), { recursive: true });
}

const hash = createHash('sha256');
for (const file of files) hash.update(file).update(readFileSync(join(output, file)));
await bundle({
  entryPoints: { offline: 'site/src/offline.ts' },
  outdir: output,
  minify: true,
  format: 'iife',
  define: {
    FILES: JSON.stringify(files),
    VERSION: JSON.stringify(hash.digest('hex').slice(0, 16)),
  },
});
console.log(`The site is in ${output}: copy it to any web server, or run: npx sirv-cli ${output}`);
