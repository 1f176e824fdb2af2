import { checkStoreFaults, FaultyStore, type Store, type StoreFaults } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import type { LockHolder } from '../host/locks.ts';
import type { Carrier } from '../net/carrier/carrier.ts';
import { checkPlan, withAddresses } from '../net/carrier/fault-plan.ts';
import { FaultyCarrier } from '../net/carrier/faulty.ts';
import { readDirectory } from '../net/directory/directory.ts';
import { FaultGroup, type FaultNews, type NodeFaultPlan } from '../common/fault-group.ts';

/** A node's carrier and stores that obey every `Faults` of its network. */
export class FaultyParts {
  readonly carrier: FaultyCarrier;
  readonly #host: Host;
  readonly #network: string;
  readonly #group: FaultGroup;
  readonly #locks: LockHolder;
  readonly #stores = new Map<string, FaultyStore>();
  /** What is wrong, by who made it so. */
  readonly #plans = new Map<string, NodeFaultPlan>();
  #obeyed: Promise<void> = Promise.resolve();
  #isClosed = false;

  private constructor(host: Host, network: string, carrier: Carrier) {
    this.#host = host;
    this.#locks = host.locks();
    this.#network = network;
    this.carrier = new FaultyCarrier(host, carrier, network);
    this.#group = new FaultGroup(host, network, true, (from, news) => this.#act(from, news));
  }

  /**
   * Resolves once the faults there are now count.
   *
   * @param signal - tells of the node's end
   */
  static async create(
    host: Host,
    network: string,
    carrier: Carrier,
    signal: AbortSignal,
  ): Promise<FaultyParts> {
    signal.throwIfAborted();
    const parts = new FaultyParts(host, network, carrier);
    signal.addEventListener('abort', () => parts.#close());
    await parts.announce();
    return parts;
  }

  /** The store with the faults of its disk put in. */
  store(store: Store): Store {
    const faulty = new FaultyStore(this.#host, store);
    this.#stores.set(store.name, faulty);
    this.#inject();
    return faulty;
  }

  /**
   * Says that the node has joined its network; resolves once the faults that name it count, here and
   * in all other nodes.
   */
  async announce(): Promise<void> {
    await this.#obey();
    await this.#group.tell({ type: 'joined' });
  }

  /** Leaves the group. Frames and commits that a fault holds back are lost with the node. */
  #close(): void {
    this.#isClosed = true;
    this.#group.leave();
    this.carrier.close();
    this.#inject();
  }

  #act(from: string, news: FaultNews): Promise<void> {
    if (news.type === 'plan') {
      if (!isPlan(news.plan)) return Promise.resolve();
      if (!this.#plans.has(from)) {
        this.#group.watch(from, () => {
          this.#plans.delete(from);
          void this.#obey();
        });
      }
      this.#plans.set(from, news.plan);
    }
    return this.#obey();
  }

  /** Makes the plans count, with the names that the nodes have now. One after the other. */
  #obey(): Promise<void> {
    this.#obeyed = this.#obeyed.then(async () => {
      const { nodes } = await readDirectory(this.#locks, this.#network);
      const plans = [...this.#plans.values()];
      const links = plans.flatMap((plan) => plan.links);
      const frozen = plans.flatMap((plan) => plan.frozen);
      this.carrier.apply(withAddresses({ links, frozen }, nodes));
      this.#inject();
    });
    return this.#obeyed;
  }

  #inject(): void {
    for (const [name, store] of this.#stores) {
      const faults: StoreFaults = {};
      for (const { disks } of this.#plans.values()) Object.assign(faults, disks[name]);
      store.inject(this.#isClosed ? { commitError: 1 } : faults);
    }
  }
}

/** Whether what arrived is a plan: any script of the origin can post on the group's channel. */
function isPlan(value: unknown): value is NodeFaultPlan {
  try {
    checkPlan(value);
    const { disks } = value as Partial<NodeFaultPlan>;
    if (typeof disks !== 'object') return false;
    for (const faults of Object.values(disks)) checkStoreFaults(faults);
    return true;
  } catch {
    return false;
  }
}
