/**
 * A cluster of three tabs in a real browser, whose workers and tabs are killed, alone and together,
 * frozen, and cut off from each other, and whose disks are full. The nodes find their disks again, also
 * in the next browser.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { BrowserName } from '../../cli/src/browser/browsers.ts';
import {
  KillableBrowser,
  type TabProgram,
  type Victim,
} from '../../tests/support/killable-browser.ts';
import { settleLog } from '../../tests/support/settled-log.ts';
import type { FaultyCluster } from './chaos.ts';
import { PageNetwork } from './page-network.ts';
import { RaftdNode } from './raftd-node.ts';
import { Disconnected, type RedisClient } from './redis-client.ts';

const ids = [1, 2, 3];
const network = 'raft';
const peers = ids.map((id) => `${id}=node${id}:7000`).join();

/** The nodes' options, and how long a client tries to connect. A tab that is frozen answers nobody. */
interface Pace {
  readonly args: readonly string[];
  readonly connectMs: number;
}

const quick: Pace = {
  args: ['--tick-ms', '50', '--request-timeout-ms', '1000', '--snapshot-bytes', '20000'],
  connectMs: 500,
};

/** Where the nodes' disks put what has to last. */
type Storage = 'indexeddb' | 'opfs';

class TabNode extends RaftdNode {
  readonly failures: string[] = [];
  readonly #tabs: FaultyTabs;
  #program: TabProgram | undefined;
  #earlierLog = '';

  constructor(id: number, tabs: FaultyTabs) {
    super(id);
    this.#tabs = tabs;
  }

  get name(): string {
    return `node${this.id}`;
  }

  get running(): boolean {
    return this.#program !== undefined;
  }

  get log(): string {
    return this.#earlierLog + (this.#program?.stderr ?? '');
  }

  connect(): Promise<RedisClient> {
    const { net, pace } = this.#tabs;
    return net?.connect(this.name, 6379, pace.connectMs) ?? Promise.reject(new Disconnected());
  }

  /** The size of the files on its disk; undefined while there is no browser. */
  async diskBytes(): Promise<number | undefined> {
    return await this.#tabs.net?.diskBytes(this.name);
  }

  async start(browser: KillableBrowser): Promise<void> {
    const program = await browser.run({
      program: '/build/wasm/raft-wasm/raftd.wasm',
      args: ['--id', String(this.id), '--peers', peers, '--data', '/raft', ...this.#tabs.pace.args],
      disk: this.name,
      storage: this.#tabs.storage,
      name: this.name,
      network,
      faults: true,
    });
    this.#program = program;
    void program.ended.then(({ status, reason, message }) => {
      this.#earlierLog += `${program.stderr}(${reason}, status ${status}: ${message})\n`;
      if (this.#program === program) this.#program = undefined;
      // A node that starts on a full disk says so and ends, or cannot start if it has no disk yet.
      const isFull = /no space left/i.test(`${program.stderr} ${message}`);
      if (reason !== 'killed' && !isFull) {
        this.failures.push(`${reason}, status ${status}: ${message}`);
      }
    });
  }

  async kill(victim: Victim): Promise<void> {
    await this.#program?.kill(victim);
  }

  /** Stops or continues the tab, as browsers do with those in the background. Chromium only. */
  async freeze(state: 'frozen' | 'active'): Promise<void> {
    const session = await this.#program?.page.createCDPSession();
    await session?.send('Page.setWebLifecycleState', { state });
    await session?.detach();
  }
}

export class FaultyTabs implements FaultyCluster<TabNode> {
  readonly nodes: readonly TabNode[] = ids.map((id) => new TabNode(id, this));
  readonly faults: FaultyCluster<TabNode>['faults'];
  /** By which clients reach the nodes, while there is a browser. */
  net: PageNetwork | undefined;
  readonly storage: Storage;
  readonly pace: Pace;
  readonly #browser: KillableBrowser;
  readonly #frozen = new Set<TabNode>();

  private constructor(browser: KillableBrowser, storage: Storage, pace: Pace) {
    this.#browser = browser;
    this.storage = storage;
    this.pace = pace;
    const silence = async (node: TabNode): Promise<void> => await this.net?.silence(node.name);
    this.faults = [
      // A frozen tab cannot end its worker.
      ['kill the worker of', (node) => node.kill(this.#frozen.has(node) ? 'tab' : 'worker')],
      ['kill the tab of', (node) => node.kill('tab')],
      ['kill all tabs with', () => this.#killAll('tab process')],
      ['silence', silence],
      ['freeze', browser.name === 'chromium' ? (node) => this.#freeze(node) : silence],
      ['fill the disk of', async (node) => await this.net?.fill(node.name)],
      ['transfer', (node) => this.#transfer(node)],
    ];
  }

  /** @param pace - by default, frequent snapshots and short timeouts */
  static async start(
    name: BrowserName,
    storage: Storage = 'indexeddb',
    pace = quick,
  ): Promise<FaultyTabs> {
    const browser = await KillableBrowser.start(name);
    const tabs = new FaultyTabs(browser, storage, pace);
    if (storage === 'opfs') {
      const page = await browser.open();
      for (const node of tabs.nodes) await settleLog(page, `${network}/${node.name}`);
      await page.close();
    }
    await tabs.#healAll();
    return tabs;
  }

  get failures(): readonly string[] {
    return this.nodes.flatMap(({ id, failures }) =>
      failures.map((failure) => `node ${id} ended by itself: ${failure}`),
    );
  }

  isRemoved(): boolean {
    return false;
  }

  async cut(from: TabNode, to: TabNode): Promise<void> {
    await this.net?.cut(from.name, to.name);
  }

  async heal(node: TabNode): Promise<void> {
    this.net ??= await PageNetwork.join(this.#browser, network);
    if (this.#frozen.delete(node)) await node.freeze('active');
    await this.net.heal(node.name);
    if (!node.running) await node.start(this.#browser);
  }

  async restart(): Promise<void> {
    await this.#killAll('browser');
    await this.#healAll();
  }

  async close(): Promise<void> {
    await this.#browser.stop();
  }

  async #healAll(): Promise<void> {
    this.net = await PageNetwork.join(this.#browser, network);
    await Promise.all(this.nodes.map((node) => this.heal(node)));
  }

  async #killAll(victim: Victim): Promise<void> {
    const { net } = this;
    this.net = undefined;
    this.#frozen.clear();
    await Promise.all(this.nodes.map((node) => node.kill(victim)));
    await net?.leave();
  }

  async #freeze(node: TabNode): Promise<void> {
    this.#frozen.add(node);
    await node.freeze('frozen');
  }

  async #transfer(node: TabNode): Promise<void> {
    await Promise.race([this.nodes[0]?.ask('RAFT.TRANSFER', node.id), delay(300)]);
  }
}
