/**
 * The search of Wing and Gong, with Lowe's memory of visited states ("Testing for linearizability",
 * 2017). raft-sim has the same for native programs, with models in C++.
 */
import { lenientOptions, requireMember, uncheckedFields } from '../../lenient-options.ts';

/** What an object does if its operations come one at a time. States and outputs are compared as JSON. */
export interface SequentialModel<State, Input, Output> {
  /** The state before the first operation. */
  readonly initial: State;
  /** Returns the state after an operation, and its output. It must not modify the given state. */
  apply(state: State, input: Input): readonly [state: State, output: Output];
  /** Names the object that an operation concerns. Different objects are checked separately, which is much faster. */
  objectOf?(input: Input): string;
}

/** An operation as its client saw it. Leave out those that certainly had no effect. */
export interface Operation<Input, Output> {
  /** What the client asked for. */
  readonly input: Input;
  /** What it was told. If this is `undefined`, any output fits. */
  readonly output?: Output | undefined;
  /** When the client sent it, in any unit. */
  readonly start: number;
  /** When the reply came. Without this, the operation may take effect at any later time, or never. */
  readonly end?: number | undefined;
}

/** Whether a history is linearizable. */
export interface Linearizability {
  /** It is `undecided` if the search has reached its limit. */
  readonly verdict: 'linearizable' | 'not-linearizable' | 'undecided';
  /** For the other two verdicts, the operation at which the search got stuck, and those around it. */
  readonly explanation: string;
}

/** The default limit of a search. It bounds the memory to about 1 GiB. */
const MOST_STATES = 5_000_000;

/** The first limit for each object. One violation decides, so hard objects wait for the easy ones. */
const FIRST_STATES = 20_000;

/** The most operations and states that an explanation lists, and the most characters of a value. */
const shown = { operations: 12, states: 4, characters: 100 };

/**
 * Decides whether one order of all operations respects real time and gives each its output. The time is
 * exponential in the number of operations that overlap, and one without an end overlaps all later ones.
 *
 * @param options - `maxStates` limits the search of each object. The default is 5,000,000.
 * @throws TypeError if an operation ends before it starts.
 */
export function checkLinearizability<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
  options: { readonly maxStates?: number } = {},
): Linearizability {
  requireMember('operations', operations, 'flatMap', 'an array');
  requireMember('model', model, 'apply', 'a model such as keyValueModel');
  const { maxStates } = lenientOptions(
    'checkLinearizability',
    options,
    uncheckedFields('maxStates'),
  );
  return judge(operations, model, maxStates);
}

/** Says when an operation ran, for an explanation. */
export type Circumstances = (operation: Operation<unknown, unknown>) => string;

const countsOf: Circumstances = ({ start, end }) =>
  end === undefined ? `from ${start}, no reply` : `${start} to ${end}`;

/** {@link checkLinearizability} for arguments that are known to be valid. @internal */
export function judge<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
  maxStates = MOST_STATES,
  circumstances = countsOf,
): Linearizability {
  const describe = (operation: Operation<unknown, unknown>): string =>
    `${inWords(operation)} (${circumstances(operation)})`;
  const wrong = operations.find(({ start, end = Infinity }) => !(start <= end));
  if (wrong !== undefined) throw new TypeError(`${describe(wrong)} does not start before its end`);
  // The command also runs in releases of Node.js that lack Map.groupBy and toSorted.
  const objects = new Map<string | undefined, Operation<Input, Output>[]>();
  for (const operation of operations) {
    const name = model.objectOf?.(operation.input);
    if (objects.get(name)?.push(operation) === undefined) objects.set(name, [operation]);
  }
  const open = new Set([...objects.values()].map((each) => new Search(each, model)));
  for (let limit = Math.min(FIRST_STATES, maxStates); ; limit = Math.min(4 * limit, maxStates)) {
    for (const search of open) {
      const found = search.run(limit);
      if (found === true) open.delete(search);
      if (found === false)
        return { verdict: 'not-linearizable', explanation: search.explain(describe) };
    }
    const [hard] = open;
    if (hard === undefined) return { verdict: 'linearizable', explanation: '' };
    if (limit === maxStates) return { verdict: 'undecided', explanation: hard.explain(describe) };
  }
}

/** A point of the search: which operations have taken effect, and the state after them. */
interface Point<State> {
  readonly state: State;
  /** The completed operations before this index have taken effect, unless they are {@link waiting}. */
  readonly started: number;
  readonly waiting: readonly number[];
  /** The first end among those: only what has started by then can come next. */
  readonly deadline: number;
  /** One bit for each operation without an end that has taken effect. */
  readonly used: bigint;
}

/** The search for one object's order. It can be resumed. */
class Search<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  /** Both by their start. */
  readonly #completed: readonly Operation<Input, Output>[];
  readonly #unknown: readonly Operation<Input, Output>[];
  /** For a state and a set of completed operations, the sets of other ones that have led there. */
  readonly #visited = new Map<string, Map<string, bigint[]>>();
  readonly #stack: Point<State>[] = [];
  #count = 0;
  /** The latest deadline that was reached, and some states there. */
  #furthest = { deadline: -Infinity, states: new Set<string>() };

  constructor(
    operations: readonly Operation<Input, Output>[],
    model: SequentialModel<State, Input, Output>,
  ) {
    const sorted = [...operations].sort((a, b) => a.start - b.start);
    this.#model = model;
    this.#completed = sorted.filter(({ end = Infinity }) => end < Infinity);
    this.#unknown = sorted.filter(({ end = Infinity }) => end === Infinity);
    this.#push(model.initial, 0, [], 0n);
  }

  /** Returns whether there is an order, or undefined once it has visited so many points. */
  run(limit: number): boolean | undefined {
    while (this.#count < limit) {
      const point = this.#stack.pop();
      if (point === undefined) return false;
      const { state, started, waiting, deadline, used } = point;
      if (waiting.length === 0) return true;
      // What is pushed first is tried last: an operation without an end is needed only to explain another.
      for (const [index, operation] of this.#unknown.entries()) {
        if (operation.start > deadline) break;
        const bit = 1n << BigInt(index);
        const next = (used & bit) === 0n ? this.#apply(state, operation) : undefined;
        if (next !== undefined) this.#push(next[0], started, waiting, used | bit);
      }
      for (const index of [...waiting].sort((a, b) => this.#endOf(b) - this.#endOf(a))) {
        const next = this.#apply(state, this.#completed[index]);
        if (next === undefined) continue;
        const left = waiting.filter((other) => other !== index);
        this.#push(next[0], started, left, used);
      }
    }
    return undefined;
  }

  explain(describe: (operation: Operation<Input, Output>) => string): string {
    const { deadline, states } = this.#furthest;
    const stuck = this.#completed.find(({ end }) => end === deadline);
    const earlier = [...this.#completed, ...this.#unknown]
      .filter((each) => each !== stuck && each.start <= deadline)
      .sort((a, b) => a.start - b.start);
    return [
      `No order was found in which this operation fits: ${stuck && describe(stuck)}`,
      `The states that were possible before it include ${[...states].map(shorten).join(', ')}.`,
      ...(earlier.length === 0 ? [] : ['The last operations that started before its end:']),
      ...earlier.slice(-shown.operations).map((each) => `    ${describe(each)}`),
    ].join('\n');
  }

  #endOf(index: number): number {
    return this.#completed[index]?.end ?? Infinity;
  }

  /** Undefined if the operation's output does not fit. */
  #apply(state: State, operation?: Operation<Input, Output>): readonly [State] | undefined {
    if (operation === undefined) return undefined;
    const [next, output] = this.#model.apply(state, operation.input);
    const seen = operation.output;
    const fits = seen === undefined || seen === output || asJson(seen) === asJson(output);
    return fits ? [next] : undefined;
  }

  #push(state: State, from: number, left: readonly number[], used: bigint): void {
    const waiting = [...left];
    let deadline = left.reduce((least, index) => Math.min(least, this.#endOf(index)), Infinity);
    let started = from;
    for (; (this.#completed[started]?.start ?? NaN) <= deadline; started++) {
      waiting.push(started);
      deadline = Math.min(deadline, this.#endOf(started));
    }
    const stateKey = asJson(state);
    const places = this.#visited.get(stateKey) ?? new Map<string, bigint[]>();
    const place = `${started} ${waiting.join()}`;
    const sets = places.get(place) ?? [];
    // Having used more operations without an end opens no new way.
    if (sets.some((set) => (set & used) === set)) return;
    this.#visited.set(stateKey, places.set(place, [...sets, used]));
    this.#count += 1 + (sets.length >> 3);
    this.#stack.push({ state, started, waiting, deadline, used });
    if (deadline > this.#furthest.deadline) this.#furthest = { deadline, states: new Set() };
    const { states } = this.#furthest;
    if (deadline === this.#furthest.deadline && states.size < shown.states) states.add(stateKey);
  }
}

/** JSON in which equal values have one text, and maps, sets and big integers have one at all. */
function asJson(value: unknown): string {
  if (typeof value === 'string') return `"${value}"`;
  return JSON.stringify([value], normalize).slice(1, -1);
}

function normalize(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return [...value].map(asJson).sort();
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function shorten(text: string): string {
  const half = shown.characters / 2;
  return text.length <= shown.characters ? text : `${text.slice(0, half)}…${text.slice(-half)}`;
}

function inWords({ input, output }: Operation<unknown, unknown>): string {
  const result = output === undefined ? '' : ` → ${shorten(asJson(output))}`;
  return `${shorten(asJson(input))}${result}`;
}
