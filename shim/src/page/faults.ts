import { checkStoreFaults, type StoreFaults } from '../disk/index.ts';
import { FaultControl } from '../net/carrier/fault-control.ts';
import { checkName, DEFAULT_NETWORK, name as readName } from '../common/description.ts';
import { JsonValue, optional, string } from '../json.ts';
import { warnOfValue } from '../lenient-options.ts';
import { warnOnce } from '../warn-once.ts';
import { FaultGroup, type NodeFaultPlan } from '../common/fault-group.ts';
import { platform } from './platform.ts';

/**
 * Injects faults into the links and disks of running nodes. It works from any page of the origin,
 * and affects only nodes that were spawned with `faults: true`. A node is identified by its name or
 * IPv4 address, and `*` in a pair matches any node.
 *
 * Each method resolves once all those nodes have applied the change, and never rejects. It throws a
 * `TypeError` for an invalid argument. Each node applies calls with no `await` between them as one
 * change. A node that starts later applies the faults before it opens its disks. Faults end with
 * `heal()`, with `close()`, or when the page closes. Faults from several pages are combined.
 */
export class Faults extends FaultControl<Promise<void>> {
  readonly #network: string;
  readonly #group: FaultGroup;
  #disks: Readonly<Record<string, StoreFaults>> = {};
  #nodes = 0;
  /** The publication that will include a change that is made now. */
  #nextPublication: Promise<void> | undefined;
  #isClosed = false;

  /**
   * @param network - The network's name.
   * @throws TypeError if the name is invalid.
   */
  constructor(network = DEFAULT_NETWORK) {
    checkName('network', network);
    super();
    this.#network = network;
    this.#group = new FaultGroup(platform.host, network, false, (_, news) =>
      news.type === 'joined' ? this.publish() : Promise.resolve(),
    );
  }

  /** The number of nodes that applied the most recent change. */
  get nodes(): number {
    return this.#nodes;
  }

  /**
   * Replaces the faults of a disk.
   *
   * @param name - The disk's name, as given to `spawn`.
   * @param faults - The new faults. `{}` removes all of them.
   * @throws TypeError if a value is invalid.
   */
  disk(name: string, faults: StoreFaults): Promise<void> {
    readName(new JsonValue(name, ['disk']));
    checkStoreFaults(faults);
    this.#disks = { ...this.#disks, [`${this.#network}/${name}`]: { ...faults } };
    return this.publish();
  }

  override heal(a?: string, b?: string): Promise<void> {
    warnOfValue('heal', new JsonValue(a, ['a']), optional(string));
    warnOfValue('heal', new JsonValue(b, ['b']), optional(string));
    if (a === undefined) this.#disks = {};
    return super.heal(a, b);
  }

  override unfreeze(node: string): Promise<void> {
    warnOfValue('unfreeze', new JsonValue(node, ['node']), string);
    return super.unfreeze(node);
  }

  /** Removes all faults of this object and releases it. */
  close(): void {
    this.#isClosed = true;
    this.#group.leave();
  }

  protected publish(): Promise<void> {
    const { links, frozen } = this.plan;
    if (this.#isClosed && links.length + frozen.length + Object.keys(this.#disks).length > 0)
      warnOnce('a Faults that was closed has no effect; make a new one');
    // A node that got each step of `heal` and `cut` would send over the link in between.
    return (this.#nextPublication ??= Promise.resolve().then(async () => {
      this.#nextPublication = undefined;
      const plan: NodeFaultPlan = { ...this.plan, disks: this.#disks };
      this.#nodes = await this.#group.tell({ type: 'plan', plan });
    }));
  }
}
