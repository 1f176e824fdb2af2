/** A tab through which a test takes part in the network of other tabs, and makes faults there. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'puppeteer-core';
import type * as backtab from '../../shim/src/index.ts';
import type { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { PageBridge } from './page-bridge.ts';
import { RedisClient } from './redis-client.ts';

/** A tab that is frozen answers nobody. */
const patienceMs = 500;

const packageUrl = '/shim/dist/index.js';

/** What the tab keeps. */
interface Controls {
  readonly faults: backtab.Faults;
  diskBytes(disk: string): Promise<number>;
}

declare global {
  var controls: Controls;
}

export class PageNetwork {
  readonly #page: Page;
  readonly #bridge: PageBridge;

  private constructor(page: Page, bridge: PageBridge) {
    this.#page = page;
    this.#bridge = bridge;
  }

  /** Opens the tab. */
  static async join(browser: KillableBrowser, name: string): Promise<PageNetwork> {
    const page = await browser.open();
    await page.evaluate(
      async (url, network) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const { Faults, openDisk } = (await import(url)) as typeof backtab;
        globalThis.controls = {
          faults: new Faults(network),
          diskBytes: async (disk) => (await openDisk(disk, { network }).usage()).size,
        };
      },
      packageUrl,
      name,
    );
    return new PageNetwork(page, await PageBridge.open(page, packageUrl, name));
  }

  /** Closes the tab, or what is left of it; ends the faults that were made there. */
  async leave(): Promise<void> {
    await this.#page.close().catch(() => undefined);
  }

  /** Connects to a node; fails with `Disconnected` if it cannot be reached in time. */
  async connect(host: string, port: number, limitMs: number): Promise<RedisClient> {
    return new RedisClient(await this.#bridge.connect(host, port, limitMs));
  }

  /** The size of the files on the disk that has a node's name. */
  diskBytes(node: string): Promise<number> {
    return this.#page.evaluate((it) => globalThis.controls.diskBytes(it), node);
  }

  /** Loses from now on all that one node sends to another. */
  cut(from: string, to: string): Promise<void> {
    return this.#make(
      this.#page.evaluate((a, b) => globalThis.controls.faults.cutOneWay(a, b), from, to),
    );
  }

  /** Lets a node neither send nor receive, though it runs. */
  silence(node: string): Promise<void> {
    return this.#make(this.#page.evaluate((it) => globalThis.controls.faults.freeze(it), node));
  }

  /** Leaves no space on the disk that has the node's name. */
  fill(node: string): Promise<void> {
    return this.#make(
      this.#page.evaluate((it) => globalThis.controls.faults.disk(it, { capacity: 0 }), node),
    );
  }

  /** Ends what was made wrong with a node and its disk. */
  heal(node: string): Promise<void> {
    return this.#make(
      this.#page.evaluate(async (it) => {
        await globalThis.controls.faults.disk(it, {});
        await globalThis.controls.faults.unfreeze(it);
        await globalThis.controls.faults.heal(it);
      }, node),
    );
  }

  /** Waits until the nodes obey. A tab that is frozen does so later. */
  async #make(told: Promise<void>): Promise<void> {
    told.catch(() => undefined);
    await Promise.race([told, delay(patienceMs)]);
  }
}
