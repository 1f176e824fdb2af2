/** Downloads the stack that `backtab bundle` has written beside the page. */
import {
  asPackage,
  inNetwork,
  load,
  startOrder,
  unpack,
  type FoundPackage,
  type NodePlan,
  type Plan,
} from '../../../../shim/src/stack/index.ts';
import { DOWNLOAD_SCHEME, type Contents, type Editable, type Manifest } from '../manifest.ts';
import { downloadAll } from './downloads.ts';
import { find } from './view.ts';

/** The URL of the site's directory. */
export const home = new URL('.', document.baseURI);

let downloaded: readonly Blob[] = [];
const urls: (string | undefined)[] = [];

/** Returns the URL of a download in memory. `backtab bundle` makes the packages call this for their files. */
export function downloadedUrl(number: number): URL {
  urls[number] ??= URL.createObjectURL(downloaded[number] ?? new Blob());
  return new URL(urls[number]);
}

/** A file that visitors can edit. */
export interface EditableFile extends Editable {
  /** Its text in the bundle, with the byte order mark if it has one. */
  readonly original: string;
}

/** A stack that is ready to start. */
export interface Bundle {
  /** Returns the plan with other texts for some of the editable files, by path. */
  readonly planWith: (edits: Readonly<Record<string, string>>) => Plan;
  readonly packages: ReadonlyMap<string, FoundPackage>;
  readonly editable: readonly EditableFile[];
  /** The frozen disks that the setup jobs have left, by name. */
  readonly disks: ReadonlyMap<string, Blob>;
  /** A digest of those jobs. */
  readonly setup: string;
}

/** @param onprogress - As for {@link downloadAll}. */
export async function loadBundle(
  onprogress: (done: number, total: number) => void,
): Promise<Bundle> {
  // cast: `backtab bundle` has written these types.
  const manifest = JSON.parse(find('#manifest', HTMLScriptElement).text) as Manifest;
  const parts = await downloadAll(manifest.parts, `backtab/bundle${home.pathname}`, onprogress);
  downloaded = manifest.downloads.map(
    (numbers) => new Blob(numbers.flatMap((number) => parts[number] ?? [])),
  );
  // cast: as above.
  const contents = JSON.parse((await downloaded[manifest.contents]?.text()) ?? '') as Contents;
  const importing = Object.entries(contents.packages).map(
    async ([name, url]) =>
      [name, { module: asPackage(await load(new URL(url, home).href), name) }] as const,
  );
  const [pieces, packages, suffix] = await Promise.all([
    piecesOf(contents),
    Promise.all(importing),
    networkSuffix(),
  ]);
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  return {
    planWith(edits) {
      const edited = [...pieces];
      for (const { path, piece } of contents.editable)
        if (Object.hasOwn(edits, path)) edited[piece] = new TextEncoder().encode(edits[path]);
      // cast: as above.
      const packed = unpack(contents.plan, (number) => edited[number]) as Plan;
      const plan = { ...packed, nodes: packed.nodes.map(withArchives) };
      // A network across machines keeps its name.
      if (plan.nodes.some(({ description }) => typeof description.carrier === 'object'))
        return plan;
      return inNetwork(plan, `${plan.network.slice(0, 54)}-${suffix}`);
    },
    packages: new Map(packages),
    editable: contents.editable.map((file) => ({
      ...file,
      original: decoder.decode(pieces[file.piece]),
    })),
    disks: new Map(
      Object.entries(contents.disks).map(([name, number]) => [
        name,
        downloaded[number] ?? new Blob(),
      ]),
    ),
    setup: contents.setup,
  };
}

/** Makes a node read the archives that have been downloaded from the browser's storage. */
function withArchives(node: NodePlan): NodePlan {
  const mounts = node.description.mounts.map((mount) => {
    if (mount.archive?.startsWith(DOWNLOAD_SCHEME) !== true) return mount;
    const number = Number(mount.archive.slice(DOWNLOAD_SCHEME.length));
    return { ...mount, archive: downloadedUrl(number).href };
  });
  return { ...node, description: { ...node.description, mounts } };
}

async function piecesOf({ pieces }: Contents): Promise<Uint8Array[]> {
  const buffers = new Map<number, ArrayBuffer | undefined>();
  for (const [number] of pieces)
    if (!buffers.has(number)) buffers.set(number, await downloaded[number]?.arrayBuffer());
  return pieces.map(
    ([number, start, end]) =>
      new Uint8Array(buffers.get(number)?.slice(start, end) ?? new ArrayBuffer(0)),
  );
}

/** Disks belong to an origin, and one origin can have many bundles. */
async function networkSuffix(): Promise<string> {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(home.pathname));
  return new DataView(digest).getUint32(0).toString(16).padStart(8, '0');
}

/** Removes the setup jobs. A node that waited for one then waits for what the job waited for. */
export function withoutSetup(plan: Plan): Plan {
  const changed = new Map<string, NodePlan>();
  for (const node of startOrder(plan.nodes)) {
    const jobsOf = (names: readonly string[]): NodePlan[] =>
      names.flatMap((name) => changed.get(name) ?? []).filter(({ setup }) => setup);
    const all = [node, ...jobsOf([...node.after, ...node.needs])];
    const others = (names: readonly string[]): string[] =>
      [...new Set(names)].filter((name) => changed.get(name)?.setup !== true);
    changed.set(node.name, {
      ...node,
      needs: others(all.flatMap(({ needs }) => needs)),
      after: others(all.flatMap(({ after }) => after)),
      waitFor: all.flatMap(({ waitFor }) => waitFor),
    });
  }
  const nodes = plan.nodes.flatMap(({ name, setup }) => (setup ? [] : (changed.get(name) ?? [])));
  return { ...plan, nodes };
}
