/** The key `ifChanged` of a cluster file: what counts as the inputs of a job. */
import { namedDisksOf, type NodeDescription } from '../common/description.ts';
import { concatenate } from '../concatenate.ts';
import { hex } from '../hex.ts';
import { JsonValue } from '../json.ts';
import type { JobInputs, NodePlan } from './cluster.ts';
import { withDependencies } from './order.ts';
import type { FoundPackage } from './packages.ts';
import { pack } from './packing.ts';
import { mapOptions } from './server-options.ts';
import { hasFileSystem } from './sources.ts';
import { builtin } from '../common/builtin.ts';

/** Resolves to the SHA-256 digest of JSON and bytes. */
export async function digestOf(value: unknown): Promise<string> {
  const arrays: Uint8Array[] = [];
  const json = pack(value, (bytes) => (arrays.push(bytes), bytes.length));
  const all = concatenate([new TextEncoder().encode(json), ...arrays]);
  return hex(new Uint8Array(await crypto.subtle.digest('SHA-256', all)));
}

/** A job's description without what comes from the keys `hostname` and `open`, which are not its inputs. */
export function withoutClusterSite(description: NodeDescription): NodeDescription {
  const own = { ...description };
  delete own.clusterSite;
  return own;
}

/** The files that a node gets through `file`, `dir`, `$file` and `$dir`, with their names. */
export function filesOf({ files, server }: NodePlan): unknown {
  return [files, server?.options];
}

/**
 * @param files - Those that count.
 * @param watching - The names of all nodes that have the key.
 */
export async function inputsOf(
  job: NodePlan,
  files: unknown,
  nodes: readonly NodePlan[],
  watching: readonly string[],
  packages: ReadonlyMap<string, FoundPackage>,
): Promise<JobInputs> {
  const reached = withDependencies([job], nodes);
  const disks = [...new Set(reached.flatMap(({ description }) => namedDisksOf(description)))];
  const { description, program, seed, server } = job;
  const mounts = description.mounts.map(async (mount) => ({
    ...mount,
    // That of a web server is known by its URL.
    ...(mount.archive?.startsWith('file:') === true &&
      hasFileSystem() && { archive: await digestOfFile(new URL(mount.archive)) }),
  }));
  const settings = await digestOf({
    ...{
      ...withoutClusterSite(description),
      mounts: await Promise.all(mounts),
      program,
      seed,
      disks,
    },
    package: await digestsOfPackage(server && packages.get(server.package)?.file),
    // The options of the others decide the values of variables, such as the name of a database.
    servers: [job, ...nodes.filter(({ name }) => job.needs.includes(name))].map(serverOf),
  });
  const jobs = reached.flatMap(({ name, description: { disk } }) =>
    name !== job.name && watching.includes(name) && disk !== undefined ? { name, disk } : [],
  );
  return { settings, files, disks: disks.filter((disk) => disk !== description.disk), jobs };
}

/** A node's package and options, without the contents of files. */
function serverOf({ server }: NodePlan): unknown {
  const options = mapOptions(new JsonValue(server?.options ?? {}), {
    text: (_, text) => text,
    reference: (key) => key,
  });
  return [server?.package, options];
}

/** @param module - The path of a package's module, beside which it has its programs and images. */
async function digestsOfPackage(module: string | undefined): Promise<string[]> {
  if (module === undefined) return [];
  const paths = builtin('node:path');
  const directory = paths.dirname(module);
  const names = builtin('node:fs').readdirSync(directory).sort();
  const programs = names.filter((name) => /\.(wasm|img)$/.test(name));
  return await Promise.all(
    [module, ...programs.map((name) => paths.join(directory, name))].map(digestOfFile),
  );
}

async function digestOfFile(file: string | URL): Promise<string> {
  const hash = builtin('node:crypto').createHash('sha256');
  // cast: a stream without an encoding has bytes.
  const pieces = builtin('node:fs').createReadStream(file) as AsyncIterable<Uint8Array>;
  for await (const piece of pieces) hash.update(piece);
  return hash.digest('hex');
}
