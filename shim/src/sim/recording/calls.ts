/** Records the actions of a workload, and repeats them at the same moments without its code. */
import type { Run } from '../run.ts';
import type { Actions } from './actions.ts';
import { damagedRecording, decodeArgument, encodeArgument, type Call } from './format.ts';

/** The turns that are counted. A later call, as from `process.nextTick`, is repeated at the end of its step. */
const MOST_TURNS = 100;

/** A recording with so many calls is given up, before it exhausts the memory. */
export const MOST_CALLS = 3_000_000;

type Callee = (...args: unknown[]) => unknown;

const isCallee = (value: unknown): value is Callee => typeof value === 'function';

/** The time since a workload's last call. Programs run in microtasks too, so a step is too coarse. */
class Moment {
  /** How often the run has called the workload back. */
  callbacks = 0;
  /** The turns of the microtask queue since the last callback or call. */
  turns = 0;
  readonly #onturn: (() => void) | undefined;
  #isCounting = false;

  constructor(onturn?: () => void) {
    this.#onturn = onturn;
  }

  noteCallback(): void {
    this.callbacks++;
    this.turns = 0;
  }

  noteCall(): void {
    this.callbacks = this.turns = 0;
  }

  countTurns(): void {
    if (this.#isCounting) return;
    this.#isCounting = true;
    void Promise.resolve().then(() => {
      this.turns++;
      this.#onturn?.();
      this.#isCounting = false;
      if (this.turns < MOST_TURNS) this.countTurns();
    });
  }
}

/** Returns actions that also add themselves to `calls`. */
export function recordCalls(run: Run, actions: Actions, calls: Call[]): Actions {
  const moment = new Moment();
  let returned = 0;
  const watched =
    (callback: Callee): Callee =>
    (...args) => {
      moment.noteCallback();
      moment.countTurns();
      return callback(...args);
    };
  const recorded =
    (name: string | number, callee: Callee): Callee =>
    (...args) => {
      if (run.isOver || calls.length === MOST_CALLS) return callee(...args);
      const call: Call = [moment.callbacks, moment.turns, name, ...args.map(encodeArgument)];
      // No action calls back before it returns, and one that throws has had no effect.
      const result = callee(...args.map((each) => (isCallee(each) ? watched(each) : each)));
      calls.push(call);
      moment.noteCall();
      moment.countTurns();
      return isCallee(result) ? recorded(returned++, result) : result;
    };
  moment.countTurns();
  const all = [...calleesOf(actions)].map(
    ([name, callee]) => [name, recorded(name, callee)] as const,
  );
  return { ...actions, ...Object.fromEntries(all) };
}

/** Makes each call when its moment has come. */
export function repeatCalls(run: Run, actions: Actions, calls: readonly Call[]): void {
  const callees = calleesOf(actions);
  const moment = new Moment(proceed);
  let [next, returned] = [0, 0];

  function callback(): void {
    moment.noteCallback();
    resume();
  }

  function resume(isStepOver = false): void {
    proceed(isStepOver);
    moment.countTurns();
  }

  function proceed(isStepOver = false): void {
    for (let call; !run.isOver && (call = calls[next]); next++, isStepOver = false) {
      const [callbacks, turns, name, ...args] = call;
      if (moment.callbacks < callbacks || moment.turns < turns) return;
      if (turns === MOST_TURNS && !isStepOver) {
        run.loop.waitFor(run.engine.nextTask().then(() => resume(true)));
        return;
      }
      try {
        const callee = callees.get(name);
        if (callee === undefined) throw new TypeError(`there is no action ${name}`);
        const result = callee(...args.map((each) => decodeArgument(each, callback)));
        if (isCallee(result)) callees.set(returned++, result);
      } catch (cause) {
        run.abort(damagedRecording(cause));
      }
      moment.noteCall();
    }
  }

  resume();
}

function calleesOf(actions: Actions): Map<string | number, Callee> {
  return new Map<string | number, Callee>(Object.entries(actions));
}
