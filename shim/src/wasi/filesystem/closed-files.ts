/**
 * Writes closed files back before the program goes on. A disk's timer cannot do that for a program that
 * then computes without preemption points, and a signal ends such a program by terminating its worker.
 */
import { DONE, type Guest, WaitingCall } from '../../abi/guest.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { Disk } from '../../disk/index.ts';
import { within, type Clock } from '../../host/clock.ts';

/** The functions that close or rename a file, in WASI 0.2 and in preview 1. */
const CLOSING =
  /#(\[resource-drop\]descriptor|\[method\]descriptor\.rename-at|fd_close|fd_renumber|path_rename)$/;

/** A token bucket limits the waits, because a commit can take a hundred times as long as a close. */
const BURST_MS = 100;
const SHARE_OF_TIME = 0.02;
/** The least and the most that one commit is charged, so that a burst has 10 to 100 of them. */
const LEAST_CHARGE_MS = 1;
const MOST_CHARGE_MS = 10;

/** A reader of the disk or a full quota can hold a commit back for long, and a close must not hang then. */
const LONGEST_WAIT_MS = 2000;

/** The files that one program has closed or renamed, and that may not be stored yet. */
export class ClosedFiles {
  readonly #clock: Clock;
  readonly #disks = new Set<Disk>();
  /** The exports that have had a write-back beyond the budget, until that has recovered. */
  readonly #called = new Set<object>();
  #budgetMs = BURST_MS;
  #refilledAt = 0;
  /** Whether a write-back has outlasted its wait, and has not ended yet. */
  #isStalled = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes that a file on this disk was closed or renamed. */
  note(disk: Disk): void {
    if (disk.needsWriteBack) this.#disks.add(disk);
  }

  /** Makes the functions among `lowers` that close or rename wait for the write-back. */
  wrap(lowers: Map<string, Lower>, guest: Guest): void {
    for (const [name, lower] of lowers) {
      if (CLOSING.test(name)) lowers.set(name, this.#waiting(lower, guest));
    }
  }

  /**
   * What to wait for before a call of a library's export. Beyond the budget each export gets one more
   * write-back, so that only a stream of calls to the same ones goes without.
   */
  beforeCall(exported: object): Promise<void> | undefined {
    const writing = this.#writeBackWithinBudget();
    if (!this.#isDue || this.#called.has(exported)) return writing;
    this.#called.add(exported);
    return this.#writeBack();
  }

  get #isDue(): boolean {
    return this.#disks.size > 0 && !this.#isStalled;
  }

  #waiting(lower: Lower, guest: Guest): Lower {
    const { begin, end } = lower;
    const after = (status: number | bigint): number => {
      // A kernel with threads expects no switch at a close, and has preemption points.
      const mayWait = !guest.hasThreads && guest.suspensions.canSuspend;
      const writing = status === DONE && mayWait && this.#writeBackWithinBudget();
      return writing ? guest.waitFor(writing, this) : Number(status);
    };
    return {
      ...lower,
      begin: (...args) => after(begin(...args)),
      end: (...args) => {
        const call: unknown = args[lower.params.length];
        const isWrittenBack = call instanceof WaitingCall && call.sink === this;
        return isWrittenBack || end === undefined ? DONE : after(end(...args));
      },
    };
  }

  #writeBackWithinBudget(): Promise<void> | undefined {
    if (!this.#isDue) return undefined;
    const start = this.#clock.now();
    const earnedMs = (start - this.#refilledAt) * SHARE_OF_TIME;
    const budgetMs = Math.min(BURST_MS, this.#budgetMs + earnedMs);
    if (budgetMs < LEAST_CHARGE_MS) return undefined;
    if (budgetMs > MOST_CHARGE_MS) this.#called.clear();
    return this.#writeBack().then(() => {
      this.#refilledAt = this.#clock.now();
      const tookMs = this.#refilledAt - start;
      const chargeMs = Math.min(Math.max(tookMs, LEAST_CHARGE_MS), MOST_CHARGE_MS);
      this.#budgetMs = budgetMs - chargeMs;
    });
  }

  async #writeBack(): Promise<void> {
    const disks = [...this.#disks];
    this.#disks.clear();
    const writing = Promise.all(disks.map((disk) => disk.writeBack()));
    if ((await within(this.#clock, LONGEST_WAIT_MS, writing)) !== undefined) return;
    this.#isStalled = true;
    void writing.then(() => (this.#isStalled = false));
  }
}
