import type { Host } from '../host/host.ts';
import { microtask } from '../host/microtask.ts';

/** For so many turns after one with several frames, the next is expected to be like it. */
const REMEMBERED_TURNS = 8;

/** So many frames in a turn mean many clients, whose further requests are probably queued already. */
const CROWD = 8;

/** The active connections are those that have sent any of so many frames. */
const CENSUS_FRAMES = 512;

/** What ends a turn: that the running code waits, or that the queued tasks have run, too. */
export type TurnEnd = 'microtask' | 'task';

/**
 * Decides when frames leave, where a message costs far more than its bytes. While they come singly, each
 * leaves at once. Otherwise those of a turn leave together at its end, and with many clients a turn takes
 * in all that is queued: groups of clients that have drifted apart then merge again.
 *
 * They must not merge into one group, because the two nodes would then take turns on one core. So frames
 * also leave when there is one for every second active connection. Each node then works on one half while
 * its peer works on the other.
 */
export class Pacer {
  readonly #host: Pick<Host, 'post'>;
  readonly #flush: () => void;
  readonly #turnEnd: TurnEnd;
  #frames = 0;
  #busyTurns = 0;
  #crowdedTurns = 0;
  /** The frames since the last flush, and how many of them cause the next. */
  #waiting = 0;
  #groupSize = Infinity;
  readonly #senders = new Set<object>();
  #censusFrames = 0;

  /** @param flush - sends the frames that wait */
  constructor(host: Pick<Host, 'post'>, flush: () => void, turnEnd: TurnEnd = 'microtask') {
    this.#host = host;
    this.#flush = flush;
    this.#turnEnd = turnEnd;
  }

  /** Whether the next frame is to leave at once. */
  get isAlone(): boolean {
    return this.#frames === 0 && this.#busyTurns === 0;
  }

  /**
   * Counts a frame, whether it waits or leaves.
   *
   * @param sender - identifies the frame's connection. With it, this call may flush.
   */
  count(sender?: object): void {
    if (this.#frames++ === 0) {
      if (this.#turnEnd === 'task') this.#host.post(this.#endTurn);
      else microtask(this.#pause);
    }
    this.#waiting++;
    if (sender === undefined) return;
    this.#senders.add(sender);
    if (++this.#censusFrames === CENSUS_FRAMES) this.#endCensus();
    if (this.#waiting >= this.#groupSize) this.#release();
  }

  #endCensus(): void {
    const half = Math.ceil(this.#senders.size / 2);
    this.#groupSize = half < CROWD ? Infinity : half;
    this.#senders.clear();
    this.#censusFrames = 0;
  }

  /** The running code waits. A task is costly, and of use only to frames that have not left yet. */
  readonly #pause = (): void => {
    if (this.#crowdedTurns > 0 && this.#waiting > 0) this.#host.post(this.#endTurn);
    else this.#endTurn();
  };

  readonly #endTurn = (): void => {
    const after = (turns: number, least: number): number =>
      this.#frames >= least ? REMEMBERED_TURNS : Math.max(0, turns - 1);
    this.#busyTurns = after(this.#busyTurns, 2);
    this.#crowdedTurns = after(this.#crowdedTurns, CROWD);
    this.#frames = 0;
    this.#release();
  };

  #release(): void {
    this.#waiting = 0;
    this.#flush();
  }
}
