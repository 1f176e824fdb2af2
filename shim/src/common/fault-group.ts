import type { Host } from '../host/host.ts';
import type { LockHolder } from '../host/locks.ts';
import { randomId } from '../host/random.ts';
import { resourceName } from '../net/directory/directory.ts';
import type { StoreFaults } from '../disk/index.ts';
import type { FaultPlan } from '../net/carrier/fault-plan.ts';

/** Everything that one `Faults` makes wrong: with a network, and with disks by their full name. */
export interface NodeFaultPlan extends FaultPlan {
  readonly disks: Readonly<Record<string, StoreFaults>>;
}

/** What a member of a network's fault group tells the others. */
export type FaultNews =
  /** These are the sender's faults from now on. Not checked yet. */
  | { readonly type: 'plan'; readonly plan: unknown }
  /** The sender has joined, or has got its name and address. */
  | { readonly type: 'joined' };

type Message =
  | (FaultNews & { readonly from: string; readonly number: number })
  /** `from` has done what message `number` of `to` asks for. */
  | {
      readonly type: 'done';
      readonly from: string;
      readonly to: string;
      readonly number: number;
      /** False for who only makes faults. Older versions do not say, and count as nodes. */
      readonly obeys?: boolean;
    };

/**
 * Those who make faults in a network and those who obey, on one channel. Each holds a lock with its
 * id, so that the others know whom to wait for, and learn of its end however it comes.
 */
export class FaultGroup {
  readonly #id: string;
  readonly #prefix: string;
  readonly #channel: BroadcastChannel;
  readonly #locks: LockHolder;
  readonly #joined: Promise<boolean>;
  /** What takes whether a member has obeyed, by member and number; false also when it is gone. */
  readonly #awaited = new Map<string, (hasObeyed: boolean) => void>();
  readonly #unwatches: (() => void)[] = [];
  #number = 0;
  #hasLeft = false;

  /**
   * Joins the group of a network.
   *
   * @param obeys - whether this is a node, which suffers the faults
   * @param act - does what a member's news ask for; the member waits until it resolves
   */
  constructor(
    host: Host,
    network: string,
    obeys: boolean,
    act: (from: string, news: FaultNews) => Promise<void>,
  ) {
    const name = resourceName('faults', network);
    this.#id = randomId(host);
    this.#locks = host.locks();
    this.#prefix = `${name}/`;
    this.#channel = host.openChannel(name);
    this.#channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (!isMessage(data)) return;
      if (data.type === 'done') {
        if (data.to !== this.#id) return;
        this.#awaited.get(`${data.from}/${data.number}`)?.(data.obeys !== false);
        return;
      }
      const { from, number } = data;
      void act(from, data).then(() => {
        this.#post({ type: 'done', from: this.#id, to: from, number, obeys });
      });
    };
    // Only now: whoever sees the lock expects an answer.
    this.#joined = this.#locks.acquire(this.#prefix + this.#id, 0);
  }

  /**
   * Tells the other members something; resolves once each has acted on it or is gone, or this is.
   *
   * @returns how many of them are nodes that have obeyed
   */
  async tell(news: FaultNews): Promise<number> {
    await this.#joined;
    const number = this.#number++;
    // Who joins after this asks for itself.
    const members = await this.#locks.query(this.#prefix);
    if (this.#hasLeft) return 0;
    const others = members.map((name) => name.slice(this.#prefix.length));
    const done = others.filter((id) => id !== this.#id).map((id) => this.#doneBy(id, number));
    this.#post({ ...news, from: this.#id, number });
    return (await Promise.all(done)).filter((hasObeyed) => hasObeyed).length;
  }

  /** Calls `gone` once a member has left. */
  watch(member: string, gone: () => void): void {
    this.#unwatches.push(this.#locks.watch(this.#prefix + member, gone));
  }

  /** Leaves the group. */
  leave(): void {
    this.#hasLeft = true;
    this.#channel.close();
    this.#locks.releaseAll();
    for (const unwatch of this.#unwatches) unwatch();
    // No answer arrives any more.
    for (const resolve of this.#awaited.values()) resolve(false);
  }

  #post(message: Message): void {
    if (!this.#hasLeft) this.#channel.postMessage(message);
  }

  async #doneBy(member: string, number: number): Promise<boolean> {
    const key = `${member}/${number}`;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#awaited.set(key, resolve);
    const unwatch = this.#locks.watch(this.#prefix + member, () => resolve(false));
    const hasObeyed = await promise;
    unwatch();
    this.#awaited.delete(key);
    return hasObeyed;
  }
}

/** Any script of the origin can post on the channel. */
function isMessage(value: unknown): value is Message {
  if (typeof value !== 'object' || value === null) return false;
  const { type, from, number, to } = value as Partial<Record<string, unknown>>;
  if (typeof from !== 'string' || typeof number !== 'number') return false;
  return type === 'plan' || type === 'joined' || (type === 'done' && typeof to === 'string');
}
