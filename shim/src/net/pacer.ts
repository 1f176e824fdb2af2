import type { Host } from '../host/host.ts';
import { microtask } from '../host/microtask.ts';

/** For so many turns after one with several frames, the next is expected to be like it. */
const REMEMBERED_TURNS = 8;

/** So many frames in a turn mean many clients, whose further requests are probably queued already. */
const CROWD = 8;

/** What ends a turn: that the running code waits, or that the queued tasks have run, too. */
export type TurnEnd = 'microtask' | 'task';

/**
 * Decides when frames leave, where a message costs far more than its bytes. While they come singly, each
 * leaves at once. Otherwise those of a turn leave together at its end, and with many clients a turn takes
 * in all that is queued: groups of clients that have drifted apart then merge again.
 */
export class Pacer {
  readonly #host: Pick<Host, 'post'>;
  readonly #flush: () => void;
  readonly #turnEnd: TurnEnd;
  #frames = 0;
  #busyTurns = 0;
  #crowdedTurns = 0;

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

  /** Counts a frame, whether it waits or leaves. */
  count(): void {
    if (this.#frames++ > 0) return;
    if (this.#turnEnd === 'task' || this.#crowdedTurns > 0) this.#host.post(this.#endTurn);
    else microtask(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    const after = (turns: number, least: number): number =>
      this.#frames >= least ? REMEMBERED_TURNS : Math.max(0, turns - 1);
    this.#busyTurns = after(this.#busyTurns, 2);
    this.#crowdedTurns = after(this.#crowdedTurns, CROWD);
    this.#frames = 0;
    this.#flush();
  };
}
