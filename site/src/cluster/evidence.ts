import { DiskError, openDisk, spawn } from '../../../shim/src/index.ts';
import { whenBuilt } from '../build-progress.ts';
import { part } from '../part.ts';
import { saveFile } from '../save-file.ts';
import { sizes } from '../sizes.ts';
import type { Cluster } from './cluster.ts';
import { hexDump } from './hex-dump.ts';
import { hostOf } from './links.ts';

/** How often open parts are brought up to date, in ms. Looking at a disk takes its owner a moment. */
const LOOK_EVERY = 2000;
/** How many lines of the log's records are shown. */
const RECORDS = 12;

const encode = (bytes: ArrayBuffer): string =>
  [...new Uint8Array(bytes)].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** Shows of one node what only a program that runs for real has: its binary, frames, files, sockets. */
export class Evidence {
  readonly #element: HTMLElement;
  readonly #cluster: Cluster;
  readonly #node: () => number;
  /** The parts that are being brought up to date, which may take longer than until the next look. */
  readonly #underWay = new Set<string>();
  #toolBuilt: Promise<void> | undefined;

  /** `node` says which one to look at. */
  constructor(element: HTMLElement, cluster: Cluster, node: () => number) {
    this.#element = element;
    this.#cluster = cluster;
    this.#node = node;
    this.#details('program').addEventListener('toggle', () => void this.#showProgram(), {
      once: true,
    });
    for (const details of element.querySelectorAll('details')) {
      details.addEventListener('toggle', () => void this.#look());
    }
    this.#part('save').onclick = () => void this.#save();
    setInterval(() => void this.#look(), LOOK_EVERY);
  }

  async #look(): Promise<void> {
    if (document.hidden) return;
    const node = this.#node();
    for (const name of this.#element.querySelectorAll('[data-part="name"]')) {
      name.textContent = `node ${node}`;
    }
    const shows: Readonly<Record<string, () => unknown>> = {
      frame: () => this.#showFrame(node),
      disk: () => this.#showDisk(node),
      sockets: () => this.#showSockets(node),
    };
    for (const [name, show] of Object.entries(shows)) {
      if (!this.#details(name).open || this.#underWay.has(name)) continue;
      this.#underWay.add(name);
      try {
        await show();
      } catch (error) {
        // The node has deleted a file meanwhile; the next look finds others.
        if (!(error instanceof DiskError)) throw error;
      } finally {
        this.#underWay.delete(name);
      }
    }
  }

  async #showProgram(): Promise<void> {
    const bytes = await (await fetch(this.#cluster.own.program)).arrayBuffer();
    this.#part('size').textContent = sizes.format(bytes.byteLength);
    this.#part('hash').textContent = encode(await crypto.subtle.digest('SHA-256', bytes));
    // Names stand in the binary as they are, and so does what follows them.
    const text = new TextDecoder('latin1').decode(bytes);
    const imports = new Set(text.match(/wasi:[a-z-]+\/[a-z-]+@\d+\.\d+\.\d/g));
    this.#part('imports').textContent = [...imports].sort().join('\n');
  }

  #showFrame(node: number): void {
    const frame = this.#cluster.reports.frames.get(node);
    if (frame === undefined) return;
    this.#part('frame-to').textContent = `node ${frame.to}`;
    this.#part('frame').textContent = hexDump(frame.bytes);
  }

  async #showDisk(node: number): Promise<void> {
    const disk = openDisk(hostOf(node), { network: this.#cluster.name });
    const files = (await disk.list('/', { recursive: true })).filter(({ type }) => type === 'file');
    const { stored } = await disk.usage();
    this.#part('stored').textContent = sizes.format(stored);
    this.#part('files').textContent = files
      .map(({ path, size }) => `${String(size).padStart(9)}  ${path}`)
      .join('\n');
    const { syncs = 0, sync_us: syncUs = 0 } = this.#cluster.reports.latest.get(node) ?? {};
    this.#part('syncs').textContent = syncs.toLocaleString('en');
    this.#part('sync-time').textContent = (syncUs / Math.max(syncs, 1) / 1000).toFixed(1);
    // The tool for nodes that do not run gets a copy of the files.
    const copies = await Promise.all(
      files.map(async ({ path }) => [path, await disk.read(path)] as const),
    );
    await (this.#toolBuilt ??= whenBuilt('tools', 'raftlog', this.#element));
    const tool = spawn({
      program: new URL('programs/raftlog.wasm', document.baseURI),
      args: ['dump', '/raft'],
      files: Object.fromEntries(copies),
      network: 'tools',
    });
    const [records, problem] = await Promise.all([
      new Response(tool.stdout).text(),
      new Response(tool.stderr).text(),
    ]);
    const { message = '' } = await tool.exited;
    const lines = (records + problem + message).trimEnd().split('\n');
    this.#part('records').textContent = lines.slice(-RECORDS).join('\n');
  }

  async #showSockets(node: number): Promise<void> {
    const nodes = await this.#cluster.network.inspect();
    const stack = nodes.find(({ name }) => name === hostOf(node))?.stack;
    const rows = (stack?.connections ?? []).map(({ state, local, remote, sent, received }) => {
      const row = document.createElement('tr');
      for (const text of [state, local, remote, sizes.format(sent), sizes.format(received)]) {
        row.insertCell().textContent = text;
      }
      return row;
    });
    this.#part('sockets').replaceChildren(...rows);
  }

  async #save(): Promise<void> {
    const name = hostOf(this.#node());
    await saveFile(`${name}.tar`, openDisk(name, { network: this.#cluster.name }).export());
  }

  #details(name: string): HTMLDetailsElement {
    return part(this.#element, `details[data-part="${name}"]`, HTMLDetailsElement);
  }

  #part(name: string): HTMLElement {
    return part(this.#element, `:not(details)[data-part="${name}"]`, HTMLElement);
  }
}
