import { existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { parseCluster, type ClusterNode } from '../cli/src/cluster.ts';
import { applicationEntries } from './applications.ts';
import type { GalleryEntry } from './src/gallery/entry.ts';

/** Where the cluster files are that the page offers, from the root of the checkout. */
const clusterFiles = ['examples/http/cluster.json', 'ports/*/cluster.json'];

/** The program that comes first, whether or not it is built. */
const LEAD = 'postgres-18';

/** What the page's addresses of programs and files begin with. */
const PREFIX = 'programs/gallery/';

/** The gallery's cluster files, in the form in which the page starts them. */
export class Gallery {
  readonly #root: string;
  /** The files that the page may have, by their address. */
  readonly #files = new Map<string, string>();

  /** @param root - the checkout's root */
  constructor(root: string) {
    this.#root = root;
  }

  /** Returns an entry for every application and cluster file. Built programs come before the others. */
  entries(): GalleryEntry[] {
    const rank = ({ id, isBuilt }: GalleryEntry): number => (id === LEAD ? 0 : isBuilt ? 1 : 2);
    const programs = globSync(clusterFiles, { cwd: this.#root })
      .map((file) => this.#entry(file))
      .sort((a, b) => rank(a) - rank(b) || a.title.localeCompare(b.title));
    return [...applicationEntries(this.#root), ...programs];
  }

  /** The paths of the files that {@link Gallery.entries} has listed, by their addresses. */
  get files(): ReadonlyMap<string, string> {
    return this.#files;
  }

  #entry(file: string): GalleryEntry {
    const path = join(this.#root, file);
    const id = basename(dirname(path));
    const cluster = parseCluster(readFileSync(path, 'utf8'), path);
    const { title = id, about = '', open = null, network } = cluster;
    const programs = cluster.nodes.filter((node) => node.path !== undefined);
    if (programs.length < cluster.nodes.length)
      throw new Error(`${file} has a server package, and the gallery's cards run only programs`);
    const isBuilt = programs
      .flatMap((node) => [node.path, ...[...node.file, ...node.dir].map(({ host }) => host)])
      .every((needed) => existsSync(needed));
    const build = file.startsWith('ports/') ? `make gallery PROGRAM=${id}` : 'make';
    const addresses = new Map<string, string>();
    const nodes = isBuilt ? programs.map((node) => this.#of(node, addresses)) : [];
    return { id, isBuilt, build, title, about, open, network, nodes };
  }

  /** @param addresses - those of the entry's files so far, by inode */
  #of(
    node: ClusterNode & { path: string },
    addresses: Map<string, string>,
  ): GalleryEntry['nodes'][number] {
    const files: Record<string, string> = {};
    // Hard links share an address, so the page downloads BusyBox or PostgreSQL once for all its names.
    const add = (guest: string, path: string): void => {
      const { dev, ino } = statSync(path, { bigint: true });
      files[guest] = addresses.get(`${dev}:${ino}`) ?? this.#address(path);
      addresses.set(`${dev}:${ino}`, files[guest]);
    };
    for (const { guest, host } of node.file) add(guest, host);
    for (const { guest, host } of node.dir) {
      for (const entry of readdirSync(host, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        if (entry.isFile()) add(join(guest, relative(host, path)), path);
      }
    }
    const { name, waitFor, needs, after } = node;
    // The page has no place for a trace.
    const options = { ...node.description, trace: undefined };
    return { name, program: this.#address(node.path), files, options, waitFor, needs, after };
  }

  #address(path: string): string {
    const address = encodeURI(PREFIX + relative(this.#root, path));
    this.#files.set(address, path);
    return address;
  }
}
