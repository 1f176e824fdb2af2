/** The stalls that are in progress, and the limit of their total time. */
import type { Stall } from '../../host/scheduler.ts';
import type { Life, SimRun } from '../model.ts';
import { LONGEST_STALL_MS, type StallLimits } from './strategy.ts';

/** In any interval, the stalls of a run take at most this time and this share of the interval. */
const BURST_MS = 300;
const SUSTAINED_SHARE = 0.1;

/** Keeps stalls from adding up to a program's timeout. It is a token bucket. */
export class TimeBudget {
  readonly #run: SimRun;
  #leftMs = BURST_MS;
  #filledAt = 0;
  #hasGrantedLongStall = false;

  constructor(run: SimRun) {
    this.#run = run;
  }

  /** Returns as much of the wanted time as is left. One stall in a run can outlast a long sleep. */
  take(wantedMs: number): number {
    if (wantedMs > LONGEST_STALL_MS && !this.#hasGrantedLongStall) {
      this.#hasGrantedLongStall = true;
      return Math.ceil(wantedMs);
    }
    const now = this.#run.now();
    this.#leftMs = Math.min(BURST_MS, this.#leftMs + (now - this.#filledAt) * SUSTAINED_SHARE);
    this.#filledAt = now;
    const ms = Math.floor(Math.min(wantedMs, this.#leftMs) * 10) / 10;
    this.#leftMs -= ms;
    return ms;
  }
}

interface StallInProgress extends Pick<StallLimits, 'canEndFirst' | 'endsLast' | 'redraw'> {
  /** What its thread is about to access. */
  readonly address: number;
  /** Undefined if the stall has a timer. */
  priority: number | undefined;
  pointsLeft: number;
  yieldsLeft: number;
  end(): void;
}

/** The stalled threads of one life. */
export class Stalls {
  readonly #life: Life;
  readonly #inProgress = new Set<StallInProgress>();

  constructor(life: Life) {
    this.#life = life;
  }

  /** @param subject - such as `thread 2` */
  create(subject: string, address: number, limits: StallLimits): Stall {
    const { ms, points, yields, priority, canEndFirst, endsLast = false, redraw } = limits;
    const { host, node } = this.#life;
    return (resume) => {
      const end = (): void => {
        if (!this.#inProgress.delete(stall)) return;
        cancel?.();
        for (const other of this.#inProgress) {
          if (other.redraw && other.address === address) other.priority = other.redraw();
        }
        node.record('resume', `${subject} continues`);
        resume();
      };
      const stall = {
        priority: ms > 0 ? undefined : priority,
        ...{ address, canEndFirst, endsLast, redraw },
        pointsLeft: points,
        yieldsLeft: yields,
        end,
      };
      this.#inProgress.add(stall);
      const cancel = ms > 0 ? host.after(ms, end) : undefined;
      // Threads that can run do so in microtasks, and thus before any task.
      if (cancel === undefined) host.post(() => this.#endOne());
    };
  }

  /** Counts a point of the running thread, and returns whether that has ended a stall. */
  countPoint(): boolean {
    const { size } = this.#inProgress;
    if (size === 0) return false;
    for (const stall of this.#inProgress) if (stall.pointsLeft-- <= 0) stall.end();
    return this.#inProgress.size < size;
  }

  /** Counts a yield by the running thread's own choice. */
  countYield(): void {
    for (const stall of this.#inProgress) if (--stall.yieldsLeft <= 0) stall.end();
  }

  /** In most seeds the latest stall ends only if it is alone. Otherwise it would have had no effect. */
  #endOne(): void {
    const untimed = [...this.#inProgress].filter(({ priority }) => priority !== undefined);
    const waiting = untimed.filter(({ endsLast }) => !endsLast);
    if (waiting.length > 1 && waiting.at(-1)?.canEndFirst === false) waiting.pop();
    (waiting.sort((a, b) => (b.priority ?? 0) - (a.priority ?? 0))[0] ?? untimed[0])?.end();
  }
}

/** Completes `thread 2 stalls before a write`. */
export function describeLimits({ ms, points }: StallLimits): string {
  if (ms > 0) return `for up to ${ms} ms`;
  if (points === Infinity) return 'while the others run';
  return `while the others take ${points === 1 ? 'one step' : `${points} steps`}`;
}
