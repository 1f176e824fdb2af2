import type { Host } from './host.ts';
import { perHost } from './per-host.ts';

/** How many calls of a program pass between two looks at the clock. */
const CALLS_PER_LOOK = 256;
/** The same once a turn was asked for. */
const CALLS_WHILE_ASKED = 16;

/** How long after the event loop's last known turn a node asks whether it has another, in milliseconds. */
const UNASKED_MS = 4;
/** How long the node may then run before the event loop gets a turn. */
const LONGEST_RUN_MS = 3;
/** The same for a program that has nothing to do: what it waits for may be one of the loop's tasks. */
const LONGEST_IDLE_RUN_MS = 0.25;

/**
 * Tells a node when to yield to the event loop. Microtasks do not count: a program that is always
 * resumed immediately would keep out messages and timers forever. So a task reports that the loop has
 * had a turn, and a program that waits for messages all the time need not stop in the middle of its work.
 */
export class TimeSlice {
  readonly #host: Host;
  #calls = 0;
  #lastTurn: number;
  /** Since when a task waits that will report the event loop's next turn. */
  #askedAt: number | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#lastTurn = host.now();
  }

  /** Whether the event loop has waited for too long. */
  isOver(): boolean {
    const now = this.#host.now();
    if (this.#askedAt !== undefined) return now - this.#askedAt > LONGEST_RUN_MS;
    if (now - this.#lastTurn > UNASKED_MS) {
      this.#askedAt = now;
      this.#host.post(this.#renew);
    }
    return false;
  }

  /** The same for each call of a program, which reads the clock only now and then. */
  isOverAtCall(): boolean {
    if (++this.#calls < CALLS_PER_LOOK) return false;
    // Every other stack that calls before the turn has to wait, too.
    if (this.isOver()) return true;
    this.#calls = this.#askedAt === undefined ? 0 : CALLS_PER_LOOK - CALLS_WHILE_ASKED;
    return false;
  }

  /** The same between two jobs, where yielding early avoids an interruption of the next. */
  isOverBetweenJobs(): boolean {
    return this.#host.now() - this.#lastTurn > UNASKED_MS;
  }

  /** The same for a call by which a program lets others run. */
  isOverWhenIdle(): boolean {
    return this.#host.now() - this.#lastTurn > LONGEST_IDLE_RUN_MS;
  }

  /**
   * Lets the event loop run its waiting tasks once. Each caller waits for a turn of its own: of those
   * that go on in the same, the first would always use it up.
   */
  yield(): Promise<void> {
    return this.#host.nextTask().then(this.#renew);
  }

  /** Where a message shows that the event loop has had a turn, no task needs to be posted for that. */
  messageArrived(): void {
    if (this.#host.hasTaskPerMessage === true) this.#renew();
  }

  readonly #renew = (): void => {
    this.#calls = 0;
    this.#lastTurn = this.#host.now();
    this.#askedAt = undefined;
  };
}

/** The time slice that all programs of a node share. */
export const timeSliceOf = perHost((host) => new TimeSlice(host));
