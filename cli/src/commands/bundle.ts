/** `backtab bundle`: writes a cluster file as a static site. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import {
  nodeAt,
  pack,
  serverError,
  type Cluster,
  type JsonFile,
  type Loaded,
  type NodePlan,
} from '../../../shim/src/stack/index.ts';
import { runtimeProblem } from '../../../shim/src/nodejs/index.ts';
import { inventoryOf } from '../bundle/inventory.ts';
import { licenseReminders } from '../bundle/licenses.ts';
import { SITE_MODULE, type Contents, type Editable, type Manifest } from '../bundle/manifest.ts';
import { writeSite } from '../bundle/output.ts';
import { addPackage, addRuntime, pageTemplate } from '../bundle/packages.ts';
import { PublishedFiles } from '../bundle/private-files.ts';
import { runSetup } from '../bundle/setup.ts';
import { digestOf, MAX_FILE_SIZE, SiteFiles } from '../bundle/site-files.ts';
import { loadCluster } from '../cluster.ts';
import { asToolError, messageOf } from '../../../builder/errors.ts';
import { checkMounts } from '../guest-files.ts';
import { shareRuntime } from '../server-packages.ts';
import { printLines } from './print.ts';
import { report } from './report.ts';

/** The options of packages that take paths in Node.js. */
const PATH_OPTIONS = ['app', 'site', 'packages', 'interpreter'];

/** Runs the command. Resolves to the tool's exit status. */
export async function bundle(
  file: string,
  directory: string,
  { list = false } = {},
): Promise<number> {
  const published = new PublishedFiles(file, directory);
  const loaded = await loadCluster(file, {
    source: published.source,
    check(cluster, document) {
      check(cluster, document);
      published.allowPrograms(cluster);
      // The packages have to run the setup jobs in the tool's network.
      if (cluster.nodes.some(({ setup }) => setup) && runtimeProblem() === undefined)
        shareRuntime();
    },
  });
  for (const warning of [...unmatchedPatterns(loaded), ...published.warnings()]) report(warning);
  const { title = basename(dirname(resolve(file))), about = '' } = loaded.plan;

  const site = new SiteFiles();
  const imports = addRuntime(site, loaded.editable.size > 0);
  const packages = addPackages(site, loaded);
  const prepared = await runSetup(loaded);
  const nodes = prepared.nodes.map((node) => forPage(site, node));
  const paths = new Map<Uint8Array, string>(
    Array.from(loaded.editable, ([path, bytes]) => [bytes, path]),
  );
  const disks = Array.from(
    prepared.disks,
    ([name, disk]) => [name, site.addDownload(disk)] as const,
  );
  const contents: Contents = {
    plan: pack({ ...loaded.plan, nodes }, (bytes) => site.addPiece(bytes, paths.get(bytes))),
    editable: Array.from(paths, ([bytes, path]) => editableOf(site, nodes, path, bytes)),
    pieces: site.packPieces(),
    packages,
    disks: Object.fromEntries(disks),
    setup: digestOfSetup(nodes),
  };
  const manifest: Manifest = {
    contents: site.addDownload(Buffer.from(JSON.stringify(contents))),
    parts: site.parts,
    downloads: site.downloads,
  };
  const values: Record<string, string> = {
    title: asText(title),
    about: asText(about),
    script: imports[SITE_MODULE] ?? '',
    imports: asScript({ imports }),
    manifest: asScript(manifest),
    version: digestOf(JSON.stringify([imports, manifest])),
  };
  const page = pageTemplate().replaceAll(
    /%(\w+)%|"@(\w+)@"/g,
    (whole, text?: string, json?: string) => values[text ?? json ?? ''] ?? whole,
  );
  // It is written last, so a server that is running has all that it refers to.
  site.all.set('index.html', page);
  const inventory = list ? await inventoryOf(prepared, site) : [];
  for (const [path, content] of site.all) {
    if (Buffer.byteLength(content) > MAX_FILE_SIZE)
      report(
        `${path} exceeds the 25 MiB that some hosts allow, and code cannot be split; move its data into files`,
      );
  }
  // A signal that was caught during the compression takes effect between two turns of the event loop.
  await setImmediate();
  await setImmediate();
  writeSite(directory, site.all);
  const megabytes = (site.parts.reduce((sum, { size }) => sum + size, 0) / 1e6).toFixed(1);
  await printLines([
    ...inventory,
    `Wrote ${directory}, with ${megabytes} MB of programs and data. Serve it over HTTPS, or from localhost.`,
    ...licenseReminders(site),
  ]);
  return 0;
}

function unmatchedPatterns({ file, plan, unmatched }: Loaded): string[] {
  return unmatched.map((index) => {
    const problem = `${JSON.stringify(plan.exclude[index])} matches nothing that would be copied; write the path from the cluster file, or remove it`;
    return file.error(['exclude', index], problem).message;
  });
}

function editableOf(
  site: SiteFiles,
  nodes: readonly NodePlan[],
  path: string,
  bytes: Uint8Array,
): Editable {
  const getsIt = (node: NodePlan): boolean => {
    const found: Uint8Array[] = [];
    pack(node, (each) => found.push(each));
    return found.includes(bytes);
  };
  return {
    path,
    piece: site.addPiece(bytes, path),
    nodes: nodes.filter(getsIt).map(({ name }) => name),
  };
}

function digestOfSetup(nodes: readonly NodePlan[]): string {
  const files: Uint8Array[] = [];
  const jobs = pack(
    nodes.filter(({ setup }) => setup),
    (bytes) => (files.push(bytes), bytes.length),
  );
  return files.reduce((digest, bytes) => digestOf(digest, bytes), digestOf(jobs));
}

/** Refuses what works only on this machine, and what must not be public. */
function check({ nodes, open }: Cluster, file: JsonFile): void {
  if (open !== undefined && nodeAt(nodes, open.host) === undefined)
    throw file.error(['open'], `no node has the name or the "ip" ${open.host}`);
  for (const [index, { description, server }] of nodes.entries()) {
    for (const key of PATH_OPTIONS)
      refusePaths(server?.options[key], file, ['nodes', index, 'options', key]);
    const { mounts, carrier } = description;
    if (mounts.some(({ directory }) => directory !== undefined)) {
      const problem = 'a page cannot mount a directory of this machine; copy it in with "dir"';
      throw file.error(['nodes', index, 'bind'], problem);
    }
    if (typeof carrier === 'object' && (carrier.password ?? carrier.token ?? carrier.credentials))
      throw file.error(
        ['nodes', index, 'carrier'],
        'every visitor could read this secret; remove it',
      );
    try {
      checkMounts(description, {});
    } catch (error) {
      throw file.error(['nodes', index, 'archive'], messageOf(error));
    }
  }
}

/** A plain path works in setup jobs, and then fails in each visitor's browser. */
function refusePaths(option: unknown, file: JsonFile, place: (string | number)[]): void {
  for (const path of [option].flat()) {
    if (typeof path !== 'string') continue;
    const found = [resolve(dirname(file.location), path), path].find(existsSync);
    if (found === undefined) continue;
    const reference = JSON.stringify({ [statSync(found).isDirectory() ? '$dir' : '$file']: path });
    const remedy = path.endsWith('.img') ? 'mount it with the key "archive"' : `write ${reference}`;
    throw file.error(place, `the site would not contain this path; ${remedy}`);
  }
}

function addPackages(site: SiteFiles, { file, plan, packages }: Loaded): Record<string, string> {
  // They were found concurrently, and the same input must give the same site.
  const sorted = [...packages].sort(([a], [b]) => (a < b ? -1 : 1));
  const modules = sorted.map(([name, found]) => {
    try {
      return [name, addPackage(site, name, found.file ?? '')] as const;
    } catch (error) {
      const index = plan.nodes.findIndex(({ server }) => server?.package === name);
      throw asToolError(serverError(file, index, error));
    }
  });
  return Object.fromEntries(modules);
}

/** Moves a node's archives into the site. */
function forPage(site: SiteFiles, node: NodePlan): NodePlan {
  const mounts = node.description.mounts.map((mount) => {
    if (mount.archive?.startsWith('file:') !== true) return mount;
    return { ...mount, archive: site.addArchive(readFileSync(fileURLToPath(mount.archive))) };
  });
  return { ...node, description: { ...node.description, mounts } };
}

function asText(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

function asScript(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', String.raw`\u003c`);
}
