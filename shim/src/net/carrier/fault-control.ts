import { checkPlan, type FaultPlan, type LinkFault, noFaults } from './fault-plan.ts';

/**
 * Says what is wrong with a network. Nodes by their name or IPv4 address; `*` is any, in pairs.
 *
 * Each method changes the plan and publishes it, and returns what publishing does. It throws a
 * TypeError, and changes nothing, when a value has not the right form.
 */
export abstract class FaultControl<Published> {
  #plan = noFaults;

  /** The link faults that are in effect. */
  get plan(): FaultPlan {
    return this.#plan;
  }

  /**
   * Adds latency in both directions between two nodes: `delayMs` milliseconds, plus up to
   * `jitterMs` at random.
   */
  delay(a: string, b: string, delayMs: number, jitterMs = 0): Published {
    return this.#change(
      { from: a, to: b, delayMs, jitterMs },
      { from: b, to: a, delayMs, jitterMs },
    );
  }

  /** Cuts the link from one node to another. The opposite direction keeps working. */
  cutOneWay(from: string, to: string): Published {
    return this.#change({ from, to, cut: true });
  }

  /** Cuts the link between two nodes in both directions. */
  cut(a: string, b: string): Published {
    return this.#change({ from: a, to: b, cut: true }, { from: b, to: a, cut: true });
  }

  /**
   * Removes the faults between two nodes, on all links of one node, or everywhere. Data that was
   * held back is delivered. Name the nodes as you did when you injected the fault.
   */
  heal(a?: string, b?: string): Published {
    if (a === undefined) return this.#replace(noFaults);
    const isHealed = ({ from, to }: LinkFault): boolean =>
      (from === a && (b ?? to) === to) || (to === a && (b ?? from) === from);
    return this.#replace({
      ...this.#plan,
      links: this.#plan.links.filter((link) => !isHealed(link)),
    });
  }

  /** Stops a node from sending and receiving until `unfreeze`. Its peers see it as slow, not dead. */
  freeze(node: string): Published {
    return this.#replace({ ...this.#plan, frozen: [...this.#plan.frozen, node] });
  }

  /** Lets a frozen node send and receive again. */
  unfreeze(node: string): Published {
    const frozen = this.#plan.frozen.filter((other) => other !== node);
    return this.#replace({ ...this.#plan, frozen });
  }

  /** Brings the plan to the nodes. */
  protected abstract publish(): Published;

  #change(...changes: LinkFault[]): Published {
    let { links } = this.#plan;
    for (const change of changes) {
      const isThis = ({ from, to }: LinkFault): boolean => from === change.from && to === change.to;
      const before = links.find(isThis);
      links = [...links.filter((link) => !isThis(link)), { ...before, ...change }];
    }
    return this.#replace({ ...this.#plan, links });
  }

  #replace(plan: FaultPlan): Published {
    checkPlan(plan);
    this.#plan = plan;
    return this.publish();
  }
}
