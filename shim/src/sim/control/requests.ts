/** Carries out the requests of the control file (docs/reference/compiled-workloads.md). */
import { explicitFaults, type ExplicitFaults } from '../explicit-faults.ts';
import type { PendingOperation } from '../history/history.ts';
import type { KeyValue, KeyValueInput, KeyValueOutput } from '../history/key-value.ts';
import type { Life } from '../model.ts';
import type { Run } from '../run.ts';
import { TimedHistory } from './timed-history.ts';
import { splitWords, type Word } from './words.ts';

/** The words that follow each request. */
const requests = {
  kill: 'NODE [MS]',
  'power-off': 'NODE [MS]',
  start: 'NODE',
  partition: 'NODE,… NODE,… [one-way]',
  delay: 'FROM TO MS [JITTER_MS]',
  reconnect: '',
  reset: 'NODE [OTHER]',
  'move-clock': 'NODE MS',
  heal: '',
  invoke: 'CLIENT OPERATION KEY [OLD] [VALUE]',
  ok: 'CLIENT [RESULT]',
  fail: 'CLIENT',
  unknown: 'CLIENT',
};

/** The words that follow each operation of `invoke`. */
const operations = { get: 'KEY', put: 'KEY VALUE', append: 'KEY VALUE', cas: 'KEY OLD NEW' };

/** The most characters of a client's name in a report. */
const LONGEST_NAME = 60;

/** The faults and the history that the programs of one run share. */
export class Requests {
  readonly history: TimedHistory;
  /** The last to record an operation. */
  recorder: Life | undefined;
  readonly #run: Run;
  readonly #faults: ExplicitFaults;
  /** The node that each function restarts. */
  readonly #down = new Map<() => void, string>();
  /** What ends each partition and delay. */
  readonly #links: (() => void)[] = [];
  /** By life and client. */
  readonly #pending = new Map<string, PendingOperation<KeyValueOutput> & KeyValueInput>();

  constructor(run: Run) {
    this.#run = run;
    this.history = new TimedHistory(run);
    this.#faults = explicitFaults(run);
  }

  /** @throws TypeError that says what is wrong with the line */
  execute(life: Life, line: string): void {
    const words = splitWords(line);
    const request = match(requests, words);
    const [, first = '', second, third, fourth] = words.map(({ text }) => text);
    const node = (name = ''): string => (name === '.' ? life.node.name : name);
    const group = (names = ''): string[] => names.split(',').map(node);
    const client = `${life.node.name} ${life.number} ${first}`;
    const faults = this.#faults;
    switch (request) {
      case 'kill':
      case 'power-off':
        this.#crash(request === 'kill' ? 'kill' : 'powerOff', node(first), second);
        break;
      case 'start':
        this.#start(node(first));
        break;
      case 'partition':
        this.#partition(group(first), group(second), third);
        break;
      case 'delay':
        checkApart([node(first)], [node(second)]);
        this.#links.push(
          faults.delay(node(first), node(second), duration(third), duration(fourth)),
        );
        break;
      case 'reconnect':
        for (const end of this.#links.splice(0)) end();
        break;
      case 'reset':
        faults.reset(node(first), second && node(second));
        break;
      case 'move-clock':
        faults.moveClock(node(first), milliseconds(second));
        break;
      case 'heal':
        this.#down.clear();
        faults.heal();
        break;
      case 'invoke':
        this.recorder = life;
        this.#invoke(
          client,
          `${first.slice(0, LONGEST_NAME)} on ${life.node.name}`,
          inputOf(words.slice(2)),
        );
        break;
      case 'ok':
      case 'fail':
      case 'unknown':
        this.#complete(client, request, words[2]);
    }
  }

  #crash(kind: 'kill' | 'powerOff', name: string, downtime: string | undefined): void {
    const ms = duration(downtime);
    const node = this.#run.nodes.find((each) => each.name === name);
    if (node?.hasExited) throw new TypeError(`${name} has already exited`);
    if (node && this.#run.isAlone && downtime === undefined) {
      throw new TypeError('no other node could start it again; add its downtime in milliseconds');
    }
    const restart = this.#faults[kind](name);
    this.#down.set(restart, name);
    if (downtime !== undefined) this.#run.clock.after(ms, () => this.#release(restart));
  }

  #start(name: string): void {
    const holds = [...this.#down].filter(([, each]) => each === name);
    if (holds.length === 0) throw new TypeError(`no kill or power-off keeps a node "${name}" down`);
    for (const [restart] of holds) this.#release(restart);
  }

  #release(restart: () => void): void {
    if (this.#down.delete(restart)) restart();
  }

  #partition(near: string[], far: string[], option: string | undefined): void {
    const oneWay = option === 'one-way';
    if (option !== undefined && !oneWay)
      throw new TypeError(`expected partition ${requests.partition}`);
    checkApart(near, far);
    this.#links.push(this.#faults.partition(near, far, { oneWay }));
  }

  #invoke(client: string, name: string, input: KeyValueInput): void {
    if (this.#pending.has(client)) {
      throw new TypeError(
        'the client has an operation in progress; end that with ok, fail or unknown, and give each thread its own client',
      );
    }
    this.#pending.set(client, { ...input, ...this.history.invokeBy(name, input) });
  }

  #complete(client: string, outcome: 'ok' | 'fail' | 'unknown', result: Word | undefined): void {
    const operation = this.#pending.get(client);
    if (operation === undefined)
      throw new TypeError('the client has no operation in progress; write invoke first');
    this.#pending.delete(client);
    if (outcome === 'ok') operation.ok(outputOf(operation, result));
    if (outcome === 'fail') operation.fail();
  }
}

/** Returns the first word, if it is in the table and the right number of words follow it. */
function match<Name extends string>(
  table: Record<Name, string>,
  [head, ...rest]: Word[],
  prefix = '',
): Name {
  const isKnown = (text: string): text is Name => Object.hasOwn(table, text);
  const name = head?.text ?? '';
  if (!isKnown(name)) throw new TypeError(`"${name}" is none of ${Object.keys(table).join(', ')}`);
  const expected = table[name].match(/\S+/g) ?? [];
  const least = expected.filter((word) => !word.startsWith('[')).length;
  if (rest.length >= least && rest.length <= expected.length) return name;
  throw new TypeError(`expected ${prefix}${[name, ...expected].join(' ')}`);
}

function inputOf(words: Word[]): KeyValueInput {
  const f = match(operations, words, 'invoke CLIENT ');
  const key = words[1]?.text ?? '';
  const [value = null, next = null] = words.slice(2).map(valueOf);
  if (f === 'get') return { f, key };
  return f === 'cas' ? { f, key, expected: value, value: next } : { f, key, value };
}

function outputOf({ f }: KeyValueInput, result: Word | undefined): KeyValueOutput {
  if (f === 'get') {
    if (result !== undefined) return valueOf(result);
    throw new TypeError('get needs a result: the value, nil, or "" for an empty one');
  }
  if (f === 'cas') {
    if (result?.text === 'true' || result?.text === 'false') return result.text === 'true';
    throw new TypeError('cas needs the result true or false');
  }
  if (result === undefined) return undefined;
  throw new TypeError(`${f} has no result`);
}

function valueOf({ text, isQuoted }: Word): KeyValue {
  return text === 'nil' && !isQuoted ? null : text;
}

/** Twelve digits cannot move a clock to before 1970. */
function milliseconds(text = '0'): number {
  if (/^[-+]?\d{1,12}(\.\d+)?$/.test(text)) return Number(text);
  throw new TypeError(`"${text}" is not a number of milliseconds, of up to 12 digits`);
}

function duration(text: string | undefined): number {
  const ms = milliseconds(text);
  if (ms < 0) throw new TypeError('a duration cannot be negative');
  return ms;
}

function checkApart(near: readonly string[], far: readonly string[]): void {
  const both = near.find((name) => far.includes(name));
  if (both !== undefined) throw new TypeError(`"${both}" is on both sides`);
}
