import type { Host } from '../host/host.ts';

/** The time that a reading of the clock takes, in milliseconds. Without it, a spinning program would hang. */
const READING_MS = 0.001;

/**
 * After this many readings without an idle moment, each takes longer than the last, up to
 * {@link LONGEST_READING_MS}. A program that spins then reaches its timers, or the time limit.
 */
const STEADY_READINGS = 200_000;
const SLOWDOWN_MS = READING_MS / 4000;
const LONGEST_READING_MS = 1;

/** A step that has taken this many milliseconds and readings yields to a task that is due. */
const QUANTUM_MS = 0.25;
const QUANTUM_READINGS = 16;

/** The real tasks that are kept queued. An engine runs several in one turn of its own loop. */
const PIPELINE = 32;

/** The steps and readings between two heartbeats. A power of two. */
const WORK_PER_HEARTBEAT = 64;

/** Something that happens at a virtual time. */
export interface Task {
  readonly due: number;
  /** Decides between tasks with the same time. */
  readonly order: number;
  /** The name of the node whose code it runs. */
  readonly owner: string | undefined;
  /** Undefined once it is cancelled. */
  run: (() => void) | undefined;
}

/**
 * The event loop of a run, in virtual time. A step is one task with all the microtasks that it causes,
 * in which the engine also resumes suspended stacks. Each step runs in a real task, because only the end
 * of one shows that no microtask is left.
 */
export class Loop {
  /** Virtual milliseconds since the start. */
  now = 0;
  /** The steps that have begun. */
  steps = 0;
  /** The readings of any node's clock. Only running programs and busy sockets read it. */
  readings = 0;
  /** The task of the current step. */
  current: Task | undefined;
  /** The time limit. Beyond it a reading is no heartbeat, because a loop of readings may never yield. */
  limitMs = Infinity;
  readonly #engine: Pick<Host, 'post'>;
  readonly #heartbeat: (() => void) | undefined;
  /** A binary heap. */
  readonly #tasks: Task[] = [];
  readonly #external: Promise<unknown>[] = [];
  #created = 0;
  #readingsAtIdle = 0;
  #readingsAtStep = 0;
  #stepBeganMs = 0;

  /** @param heartbeat - called now and then while virtual time advances */
  constructor(engine: Pick<Host, 'post'>, heartbeat?: () => void) {
    this.#engine = engine;
    this.#heartbeat = heartbeat;
  }

  /** Reads the clock, which advances it. */
  read(): number {
    if (++this.readings % WORK_PER_HEARTBEAT === 0 && this.now <= this.limitMs) this.#heartbeat?.();
    const excess = Math.max(0, this.readings - this.#readingsAtIdle - STEADY_READINGS);
    return (this.now += Math.min(READING_MS + excess * SLOWDOWN_MS, LONGEST_READING_MS));
  }

  /** Whether the current step should end, because it has taken long and another task is due. */
  isHeldUp(): boolean {
    if (this.now - this.#stepBeganMs < QUANTUM_MS) return false;
    if (this.readings - this.#readingsAtStep < QUANTUM_READINGS) return false;
    return this.now > this.limitMs || (this.#first()?.due ?? Infinity) <= this.now;
  }

  /** Schedules a task. Set its `run` to undefined to cancel it. */
  at(due: number, owner: string | undefined, run: () => void): Task {
    const task = { due, order: this.#created++, owner, run };
    const tasks = this.#tasks;
    let index = tasks.length;
    for (let parent; index > 0; index = (index - 1) >> 1) {
      parent = tasks[(index - 1) >> 1];
      if (parent === undefined || !isBefore(task, parent)) break;
      tasks[index] = parent;
    }
    tasks[index] = task;
    return task;
  }

  /** Holds the next step back until real work has settled. */
  waitFor(work: Promise<unknown>): void {
    this.#external.push(work);
  }

  /** The time of the last task, or the present. */
  lastDue(): number {
    return this.#tasks.reduce((last, { due, run }) => (run ? Math.max(last, due) : last), this.now);
  }

  /**
   * Runs steps. Rejects with what a task throws.
   *
   * @param proceed - asked before each step, with its time, or with Infinity if there is no task
   */
  run(proceed: (due: number) => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      let state: 'running' | 'waiting' | 'ended' = 'running';
      let queued = 0;
      const fill = (): void => {
        state = 'running';
        for (; queued < PIPELINE; queued++) this.#engine.post(turn);
      };
      const turn = (): void => {
        queued--;
        if (state !== 'running') return;
        if (this.#external.length > 0) {
          state = 'waiting';
          void Promise.allSettled(this.#external.splice(0)).then(fill);
          return;
        }
        try {
          const task = this.#first();
          if (proceed(task?.due ?? Infinity) && task !== undefined) {
            this.#step();
            fill();
            return;
          }
          resolve();
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
        state = 'ended';
      };
      fill();
    });
  }

  #step(): void {
    const task = this.#pop();
    if (task === undefined) return;
    if (task.due > this.now) {
      this.now = task.due;
      this.#readingsAtIdle = this.readings;
    }
    this.steps++;
    this.#readingsAtStep = this.readings;
    this.#stepBeganMs = this.now;
    this.#heartbeat?.();
    this.current = task;
    task.run?.();
  }

  /** The next task that is not cancelled. */
  #first(): Task | undefined {
    while (this.#tasks.length > 0 && this.#tasks[0]?.run === undefined) this.#pop();
    return this.#tasks[0];
  }

  #pop(): Task | undefined {
    const tasks = this.#tasks;
    const [first] = tasks;
    const last = tasks.pop();
    if (last === undefined || last === first) return first;
    let index = 0;
    for (;;) {
      let at = 2 * index + 1;
      const [left, right] = [tasks[at], tasks[at + 1]];
      if (left === undefined) break;
      let child = left;
      if (right !== undefined && isBefore(right, left)) [child, at] = [right, at + 1];
      if (!isBefore(child, last)) break;
      tasks[index] = child;
      index = at;
    }
    tasks[index] = last;
    return first;
  }
}

function isBefore(a: Task, b: Task): boolean {
  return a.due < b.due || (a.due === b.due && a.order < b.order);
}
