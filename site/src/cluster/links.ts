import type { Faults } from '../../../shim/src/index.ts';
import type { RecordedCut } from '../raft/recorded.ts';

/** The name of a node in the network, and of its disk. */
export const hostOf = (id: number): string => `node${id}`;

/** The node with such a name; undefined for the name of anything else. */
export function idOf(host: string): number | undefined {
  const [, digits] = /^node(\d+)$/.exec(host) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

/** A way from one node to another; the way back is one of its own. */
export type Way = readonly [from: number, to: number];

/** Both ways between a node and each of the others. */
export const waysOf = (id: number, others: readonly number[]): Way[] =>
  others.flatMap((other) => (other === id ? [] : [[id, other] as const, [other, id] as const]));

/** One way between two nodes, as a text. */
const nameOf = (from: number, to: number): string => `${from}>${to}`;

/** Takes the cuts that the nodes have applied. */
type OnCut = (cuts: readonly RecordedCut[]) => void;

/** What is wrong with the links between nodes. Their clients, and this page, always reach them. */
export class Links {
  readonly #faults: Faults;
  readonly #onCut: OnCut;
  readonly #hostOf: (id: number) => string;
  readonly #cuts = new Set<string>();
  /** The nodes on the other side of a split network. */
  readonly #farSide = new Set<number>();
  readonly #usualDelayMs: number;
  /** Whether it is this tab that makes messages take as long as they usually do. */
  #makesUsualDelay = false;
  #moreDelayMs = 0;
  /** Resolves once the latest change of the cuts is in force. */
  #applied = Promise.resolve();

  /**
   * @param usualDelayMs - how long messages take when nothing is wrong
   * @param onCut - called when ways were cut or mended
   * @param nameOfNode - gives the name that a node has in the network
   */
  constructor(faults: Faults, usualDelayMs: number, onCut: OnCut, nameOfNode = hostOf) {
    this.#hostOf = nameOfNode;
    this.#faults = faults;
    this.#usualDelayMs = usualDelayMs;
    this.#onCut = onCut;
  }

  /** How long messages take. */
  get delayMs(): number {
    return this.#usualDelayMs + this.#moreDelayMs;
  }

  /** All ways over which nothing gets, as a recording has them. */
  get cuts(): readonly RecordedCut[] {
    return [...this.#cuts].map((way) => {
      const [from = 0, to = 0] = way.split('>').map(Number);
      return { from, to, until_us: Infinity };
    });
  }

  isCut(from: number, to: number): boolean {
    return this.#cuts.has(nameOf(from, to));
  }

  /** Cuts ways, or mends them; the others stay as they are. Resolves once that is in force. */
  set(ways: Iterable<Way>, cut: boolean): Promise<void> {
    const changed = [...ways].filter(([from, to]) => this.isCut(from, to) !== cut);
    if (changed.length === 0) return this.#applied;
    for (const [from, to] of changed) {
      if (cut) this.#cuts.add(nameOf(from, to));
      else this.#cuts.delete(nameOf(from, to));
    }
    // When the nodes answer, there may be later cuts that they have not applied yet.
    const { cuts } = this;
    const told = Promise.all(changed.map(([from, to]) => this.#apply(from, to)));
    return (this.#applied = told.then(() => this.#onCut(cuts)));
  }

  /** Moves a node to the other side of a split network. */
  async changeSide(id: number, ids: readonly number[]): Promise<void> {
    const far = [...this.#farSide];
    await this.split(far.includes(id) ? far.filter((each) => each !== id) : [...far, id], ids);
  }

  /** Splits the network: what gets to whom follows from the sides, whatever was cut before. */
  async split(far: readonly number[], ids: readonly number[]): Promise<void> {
    this.#farSide.clear();
    for (const id of far) this.#farSide.add(id);
    const ways = ids.flatMap((a) => ids.filter((b) => a !== b).map((b) => [a, b] as const));
    const isSplit = ([a, b]: Way): boolean => this.#farSide.has(a) !== this.#farSide.has(b);
    await Promise.all([
      this.set(
        ways.filter((way) => !isSplit(way)),
        false,
      ),
      this.set(ways.filter(isSplit), true),
    ]);
  }

  /** Mends all ways. */
  async mend(): Promise<void> {
    this.#farSide.clear();
    await this.set(
      this.cuts.map(({ from, to }) => [from, to] as const),
      false,
    );
  }

  /**
   * Makes messages take as long as they usually do. Delays that several tabs make add up, so only one of
   * those that show the cluster does it.
   */
  async makeUsualDelay(ids: readonly number[]): Promise<void> {
    this.#makesUsualDelay = true;
    await this.#applyAll(ids);
  }

  /** Makes everything between the nodes take so much longer than usual. */
  async slow(ids: readonly number[], delayMs: number): Promise<void> {
    this.#moreDelayMs = delayMs;
    await this.#applyAll(ids);
  }

  /** Gives what is between a new node and the others the same faults: it is on the near side. */
  async add(id: number, others: readonly number[]): Promise<void> {
    await this.set(waysOf(id, [...this.#farSide]), true);
    if (this.#ownDelayMs > 0) await Promise.all(others.map((other) => this.#apply(other, id)));
  }

  /** Forgets a node that is gone, and what was wrong between it and the others. */
  async remove(id: number): Promise<void> {
    this.#farSide.delete(id);
    const ways = this.cuts.filter(({ from, to }) => from === id || to === id);
    await this.set(
      ways.map(({ from, to }) => [from, to] as const),
      false,
    );
  }

  get #ownDelayMs(): number {
    return this.#moreDelayMs + (this.#makesUsualDelay ? this.#usualDelayMs : 0);
  }

  async #applyAll(ids: readonly number[]): Promise<void> {
    const pairs = ids.flatMap((a) => ids.filter((b) => a < b).map((b) => [a, b] as const));
    await Promise.all(pairs.map(([a, b]) => this.#apply(a, b)));
  }

  /** Makes what the faults say of two nodes what it is here. */
  async #apply(a: number, b: number): Promise<void> {
    const [first, second] = [this.#hostOf(a), this.#hostOf(b)];
    // With no `await` between these calls, the nodes never see the healed link.
    const told = [this.#faults.heal(first, second)];
    const delayMs = this.#ownDelayMs;
    if (delayMs > 0) told.push(this.#faults.delay(first, second, delayMs, Math.round(delayMs / 2)));
    if (this.isCut(a, b)) told.push(this.#faults.cutOneWay(first, second));
    if (this.isCut(b, a)) told.push(this.#faults.cutOneWay(second, first));
    await Promise.all(told);
  }
}
