/** Reads the JSON lines that Antithesis's SDKs write. */
import type { Assertion } from './assertion.ts';

/** The longest line, in characters. */
const LONGEST_LINE = 1 << 20;

/** A string, or a number that JSON lacks, as C, C++ and Python print it. */
const LAX_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[-+]?\b(?:nan|inf(?:inity)?)\b/gi;

/** Makes such a number a string. The SDK for C++ also leaves control characters in strings as they are. */
function repair(token: string): string {
  if (!token.startsWith('"')) return `"${token}"`;
  return token.replace(/[^ -\uFFFF]/g, (control) => JSON.stringify(control).slice(1, -1));
}

/** What a {@link LineReader} finds. */
export interface LineListener {
  assertion(assertion: Assertion): void;
  /** Takes a sentence about a line that may be an assertion, but cannot be read. */
  problem(text: string): void;
}

/** Takes the bytes of the file in any pieces. */
export class LineReader {
  /** Whether one of Antithesis's SDKs has announced itself. Their lines wait in no buffer. */
  isOfSdk = false;
  /** Whether the last write has completed a line, and had no other. */
  isLineByLine = false;
  readonly #listener: LineListener;
  readonly #decoder = new TextDecoder();
  #rest = '';

  constructor(listener: LineListener) {
    this.#listener = listener;
  }

  /** A reader that continues the present line. */
  fork(listener: LineListener): LineReader {
    const reader = new LineReader(listener);
    reader.#rest = this.#rest;
    return reader;
  }

  write(bytes: Uint8Array): void {
    const lines = this.#decoder.decode(bytes, { stream: true }).split('\n');
    const last = lines.pop() ?? '';
    for (const line of lines) {
      const whole = (this.#rest + line).trim();
      this.#rest = '';
      if (whole !== '' && !this.#read(whole)) this.#refuse('is not JSON', whole);
    }
    this.#rest += last;
    // A buffer of stdio can keep the newline until another process has written, or for ever.
    if (last.endsWith('}') && this.#read(this.#rest)) this.#rest = '';
    this.isLineByLine = lines.length <= 1 && this.#rest === '';
    if (this.#rest.length > LONGEST_LINE) this.#refuse('is longer than 1 MiB', this.#rest);
  }

  /** Returns whether the line is JSON. Other keys, such as `antithesis_setup`, mean nothing here. */
  #read(line: string): boolean {
    let value: unknown;
    try {
      value = JSON.parse(line.replace(LAX_TOKEN, repair));
    } catch {
      return false;
    }
    this.isOfSdk ||= 'antithesis_sdk' in fieldsOf(value);
    const fields = fieldsOf(value)['antithesis_assert'];
    if (fields === undefined) return true;
    const assertion = toAssertion(fieldsOf(fields));
    if (assertion === undefined) this.#refuse('lacks assert_type, message or condition', line);
    else this.#listener.assertion(assertion);
    return true;
  }

  #refuse(reason: string, line: string): void {
    this.#rest = '';
    this.#listener.problem(`a line of sdk.jsonl ${reason}: ${line.slice(0, 200)}`);
  }
}

function fieldsOf(value: unknown): Partial<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? value : {};
}

function toAssertion(fields: Partial<Record<string, unknown>>): Assertion | undefined {
  const { assert_type: type, display_type: display, id, message = id, details } = fields;
  if (type !== 'always' && type !== 'sometimes' && type !== 'reachability') return undefined;
  const hit = fields['hit'] !== false;
  const { condition = !hit || type === 'reachability' ? false : undefined } = fields;
  if (typeof message !== 'string' || typeof condition !== 'boolean') return undefined;
  const { must_hit: mustHit = !String(display).endsWith('Unreachable') } = fields;
  const location = describeLocation(fieldsOf(fields['location']));
  return { type, message, hit, mustHit: mustHit === true, condition, location, details };
}

function describeLocation(location: Partial<Record<string, unknown>>): string | undefined {
  const { function: name, file, begin_line: line } = location;
  if (typeof file !== 'string' || file === '') return undefined;
  const position = typeof line === 'number' ? `${file}:${line}` : file;
  return typeof name === 'string' && name !== '' ? `${name} (${position})` : position;
}
