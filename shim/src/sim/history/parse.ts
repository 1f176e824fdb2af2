/** Reads the histories that Jepsen and its relatives record, with one event on each line. */
import { JsonValue, string } from '../../json.ts';
import { messageOf } from '../../thrown.ts';
import type { KeyValue, KeyValueInput, KeyValueOutput } from './key-value.ts';
import type { Operation } from './linearizability.ts';

type Event = Readonly<Record<string, unknown>>;

/** What precedes the columns in Jepsen's log. */
const LOG_PREFIX = 'jepsen.util - ';

/** A bracket, a string, or any other word of EDN. Commas count as spaces there. */
const TOKEN = /[[\]{}()]|"(?:[^"\\]|\\.)*"|[^\s,[\]{}()"]+|"/g;

/**
 * Reads a recorded history of a key-value store or a register, for `keyValueModel`. Its lines are
 * JSON objects, EDN maps or lines of Jepsen's log. The times of the operations are line numbers.
 *
 * @throws SyntaxError with the number of a line that cannot be read, or if there is no event.
 */
export function parseHistory(text: string): Operation<KeyValueInput, KeyValueOutput>[] {
  string(new JsonValue(text, ['text']));
  const operations = new Map<number, Operation<KeyValueInput, KeyValueOutput>>();
  const pending = new Map<unknown, { input: KeyValueInput; start: number }>();
  const processes = new Set<unknown>();
  const add = (line: string, number: number): void => {
    const event = parseEvent(line);
    const { process, type } = event;
    if (process === 'nemesis') return;
    if (process === undefined) throw new Error('the event has no process');
    processes.add(process);
    const begun = pending.get(process);
    if (type === 'invoke') {
      if (begun !== undefined) throw new Error('the process already has an operation in progress');
      const operation = { input: inputOf(event), start: number };
      pending.set(process, operation);
      operations.set(number, operation);
      return;
    }
    if (type !== 'ok' && type !== 'fail' && type !== 'info') {
      throw new Error('the type must be invoke, ok, fail or info');
    }
    if (begun === undefined) throw new Error('the process has no operation in progress');
    pending.delete(process);
    if (type === 'info') return;
    const { f } = begun.input;
    // In Jepsen's log, a compare-and-set fails because it has found another value.
    if (type === 'fail' && !(f === 'cas' && line.includes(LOG_PREFIX))) {
      operations.delete(begun.start);
      return;
    }
    const output = f === 'get' ? valueOf(event['value']) : f === 'cas' ? type === 'ok' : undefined;
    operations.set(begun.start, { ...begun, output, end: number });
  };
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    try {
      if (line.trim() !== '') add(line.trim(), index + 1);
    } catch (cause) {
      throw new SyntaxError(`line ${index + 1}: ${messageOf(cause)}`, { cause });
    }
  }
  if (processes.size === 0) throw new SyntaxError('it contains no events');
  return [...operations.values()];
}

function parseEvent(line: string): Event {
  if (/^\{\s*"/.test(line)) {
    // cast: the text begins as an object does.
    return JSON.parse(line) as Event;
  }
  const columns = line.indexOf(LOG_PREFIX);
  if (!line.startsWith('{') && columns === -1) throw new Error('not a history event');
  const tokens = (line.startsWith('{') ? line : line.slice(columns + LOG_PREFIX.length)).match(
    TOKEN,
  );
  const items = parseItems(tokens?.reverse() ?? [], false);
  if (!line.startsWith('{')) {
    const [process, type, f, value] = items;
    return { process, type, f, value };
  }
  const pairs: unknown[] = Array.isArray(items[0]) ? items[0] : [];
  return Object.fromEntries(
    pairs.flatMap((key, at) => (at % 2 === 0 ? [[String(key), pairs[at + 1]]] : [])),
  );
}

/** Takes EDN values from the end of the list. Collections become arrays, and keywords strings. */
function parseItems(tokens: string[], isNested: boolean): unknown[] {
  const items: unknown[] = [];
  for (let token = tokens.pop(); token !== undefined; token = tokens.pop()) {
    if (/^[\]})]$/.test(token)) return items;
    if (/^[[{(]$/.test(token)) items.push(parseItems(tokens, true));
    else if (/^("|-?\d+$)/.test(token)) items.push(JSON.parse(token));
    // A tag, such as that of a set, belongs to what follows it.
    else if (!token.startsWith('#')) items.push(token === 'nil' ? null : token.replace(/^:/, ''));
  }
  if (isNested) throw new Error('a bracket is not closed');
  return items;
}

function inputOf({ f, key: given, value }: Event): KeyValueInput {
  const key = given === undefined ? {} : { key: String(valueOf(given) ?? '') };
  if (f === 'get' || f === 'read') return { ...key, f: 'get' };
  if (f === 'put' || f === 'write') return { ...key, f: 'put', value: valueOf(value) };
  if (f === 'append') return { ...key, f, value: valueOf(value) };
  if (f !== 'cas') throw new Error('f must be get, read, put, write, append or cas');
  if (!Array.isArray(value) || value.length !== 2) throw new Error('cas needs the value [old new]');
  return { ...key, f, expected: valueOf(value[0]), value: valueOf(value[1]) };
}

/** Recorded histories show a key that is not set as nil, or as an empty string. */
function valueOf(value: unknown): KeyValue {
  if (value === null || value === '') return null;
  if (typeof value === 'string' || Number.isSafeInteger(value)) {
    return typeof value === 'string' ? value : Number(value);
  }
  throw new Error('a key or a value must be a string, an integer below 2^53, or nil');
}
