/** Adds the runtime and the server packages to a bundle. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ToolError } from '../../../builder/errors.ts';
import { PAGE_ENTRY } from '../server-packages.ts';
import { addOwnLicenses, addPackageLicenses } from './licenses.ts';
import { SITE_MODULE } from './manifest.ts';
import { digestOf, MAX_FILE_SIZE, SMALL_ARCHIVE, type SiteFiles } from './site-files.ts';

/** The tool's own build has the page, and the library beside it has the runtime. */
const page = new URL('./site/', import.meta.url);
const library = new URL('../../shim/dist/', import.meta.url);

/** How a package refers to each of its files. */
const ASSET = /new URL\(\s*["'`]\.\/((?:[\w-]+\/)*[^"'`/]+)["'`],\s*import\.meta\.url,?\s*\)/g;

/** What a server reads whole when it starts. It reads other files, such as images, on demand. */
const NEEDED_AT_START = /\.(wasm|snapshot)$/;

function read(directory: URL, name: string): string {
  const file = new URL(name, directory);
  if (!existsSync(file)) throw new ToolError(`${fileURLToPath(file)} is missing; run make`);
  return readFileSync(file, 'utf8').replace(/\n\/\/# sourceMappingURL=.*\n$/, '\n');
}

/** The HTML of the page, with its placeholders. */
export function pageTemplate(): string {
  return read(page, 'index.html');
}

/** Adds the runtime and the page's scripts. Returns the imports of the page's import map. */
export function addRuntime(site: SiteFiles, hasEditor: boolean): Record<string, string> {
  // Its place decides the URLs of the nodes, which stay the same from one version to the next.
  site.all.set('service-worker.js', read(library, 'service-worker.js'));
  addOwnLicenses(site);
  site.all.set('licenses/backtab.txt', read(library, 'LICENSES.txt'));
  const scripts = readdirSync(library)
    .filter((name) => /^(index|server|stack|worker|fetch|nats|wasi-.*)\.js$/.test(name))
    .sort()
    .map((name): [string, string] => [name, read(library, name)]);
  scripts.push(['site.js', read(page, 'site.js')]);
  if (hasEditor) {
    scripts.push(['editor.js', read(page, 'editor.js')]);
    site.all.set('licenses/editor.txt', read(page, 'LICENSES.txt'));
  }
  // They find each other by name, so their directory has the digest.
  const directory = `runtime/${digestOf(...scripts.flat()).slice(0, 20)}`;
  for (const [name, text] of scripts) site.all.set(`${directory}/${name}`, text);
  return {
    backtab: `./${directory}/index.js`,
    'backtab/server': `./${directory}/server.js`,
    'backtab/stack': `./${directory}/stack.js`,
    [SITE_MODULE]: `./${directory}/site.js`,
  };
}

/**
 * Adds a server package with its licenses, and returns the path of its module.
 *
 * @param file - The path of its module for Node.js.
 * @throws Error if it has no module that a page can load.
 */
export function addPackage(site: SiteFiles, name: string, file: string): string {
  const directory = dirname(file);
  const entry = join(directory, PAGE_ENTRY);
  const code = existsSync(entry) ? readFileSync(entry, 'utf8') : undefined;
  if (code === undefined || /^(import|export|\}).* from ["'](?!backtab(\/server)?["'])/m.test(code))
    throw new Error(
      `a bundle needs ${entry} as one module that imports only "backtab" and "backtab/server"`,
    );
  const linked = code.replaceAll(ASSET, (_, named: string) => {
    // A bundle compresses the program itself, and caches it ready for use.
    const asset = named.replace(/\.wasm\.bin$/, '.wasm');
    const content = readFileSync(join(directory, asset));
    site.assets.push({ owner: name, name: asset, content });
    // Only a mount can read a file that is split.
    const isTooLarge = content.length > MAX_FILE_SIZE && !asset.endsWith('.img');
    if (NEEDED_AT_START.test(asset) || content.length <= SMALL_ARCHIVE || isTooLarge)
      return `downloadedUrl(${site.addDownload(content)})`;
    return `new URL("./${basename(site.addArchive(content, extname(asset)))}", import.meta.url)`;
  });
  addPackageLicenses(site, name, directory);
  return site.addPlain(`import { downloadedUrl } from "${SITE_MODULE}";\n${linked}`, '.js');
}
