import { network, openDisk } from '../../../shim/src/index.ts';
import type { NodePanel } from '../node-panel.ts';
import { part } from '../part.ts';
import { report, Workbench } from '../run/workbench.ts';
import { FaultPanel } from './fault-panel.ts';
import type { NodeLine } from './project.ts';

/** A node that listens on one of these ports is taken for a web server. */
const webPorts = [80, 8080];

/** A node and its compiled program. */
export type BuiltNode = NodeLine & { readonly program: Uint8Array<ArrayBuffer> };

/** Returns the first of the networks `playground`, `playground-2`, … that no other tab has. */
export async function claimNetwork(): Promise<string> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? 'playground' : `playground-${number}`;
    const isFree = await new Promise<boolean>((resolve) => {
      void navigator.locks.request(`backtab-demo/${name}`, { ifAvailable: true }, (lock) => {
        resolve(lock !== null);
        // The lock lasts as long as the page.
        return lock === null ? undefined : new Promise(() => undefined);
      });
    });
    if (isFree) return name;
  }
}

/** The running nodes of the playground, with their terminals, web site, faults and disks. */
export class Deployment {
  readonly #network: string;
  readonly #workbench = new Workbench();
  readonly #faults: FaultPanel;
  readonly #disk = part(document.body, '#shown-disk', HTMLSelectElement);
  readonly #panels = new Map<string, NodePanel>();
  /** Ends the wait for a web server among the present nodes. */
  #watching = new AbortController();

  constructor(networkName: string) {
    this.#network = networkName;
    this.#faults = new FaultPanel(part(document.body, '#faults', HTMLFormElement), networkName);
    this.#disk.onchange = () => this.#workbench.showDisk(networkName, this.#disk.value);
    part(document.body, '#erase', HTMLElement).onclick = () => void this.#erase().catch(report);
  }

  /** Kills all nodes, and leaves their output on the page. */
  kill(): void {
    for (const panel of this.#panels.values()) void panel.kill();
  }

  /** Kills all nodes, and takes them off the page. */
  remove(): Promise<void> {
    this.#watching.abort();
    this.#workbench.site.follow(undefined);
    this.#panels.clear();
    return this.#workbench.hide();
  }

  /** Replaces the nodes. Each one gets the disk of its name, with the files of earlier runs. */
  async start(
    nodes: readonly BuiltNode[],
    onTrap: (node: string, message: string) => void,
  ): Promise<void> {
    const names = nodes.map(({ name }) => name);
    const disk = names.includes(this.#disk.value) ? this.#disk.value : names[0];
    this.#disk.replaceChildren(
      ...names.map((name) => new Option(name, name, false, name === disk)),
    );
    this.#watching.abort();
    this.#watching = new AbortController();
    this.#workbench.site.follow(undefined);
    this.#panels.clear();
    await this.#workbench.show(this.#network, disk);
    await this.#faults.show(names);
    for (const [index, { name, program, args }] of nodes.entries()) {
      // Left to themselves, the nodes would get other addresses in each run.
      const ip = `10.0.0.${index + 1}`;
      const options = { program, args, argv0: name, name, disk: name, network: this.#network };
      const panel = this.#workbench.start(name, { ...options, ip, faults: true }, (exit) => {
        if (exit.reason === 'trap') onTrap(name, exit.message ?? '');
      });
      this.#panels.set(name, panel);
    }
    this.#showWebSite(names, this.#watching).catch(report);
  }

  async #showWebSite(names: readonly string[], watching: AbortController): Promise<void> {
    const joined = network(this.#network);
    const servers = names.flatMap((name) =>
      webPorts.map(async (port) => {
        await joined.waitForListener(name, port, { signal: watching.signal });
        return { name, port };
      }),
    );
    const server = await Promise.any(servers).catch(() => undefined);
    if (server === undefined || watching.signal.aborted) return;
    watching.abort();
    // Scripts stay off until the visitor allows them: the source may come from a stranger's link.
    this.#workbench.site.follow(this.#network);
    await this.#workbench.site.open(server.name, server.port);
  }

  async #erase(): Promise<void> {
    const name = this.#disk.value;
    const panel = this.#panels.get(name);
    if (!confirm(`Delete all files on the disk of ${name}, and restart the node?`)) return;
    await panel?.kill();
    await openDisk(name, { network: this.#network }).delete();
    // Run may have replaced the panel meanwhile.
    if (panel === this.#panels.get(name)) panel?.start();
    this.#workbench.showDisk(this.#network, this.#disk.value);
  }
}
