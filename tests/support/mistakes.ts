/** Passes wrong but plausible values to functions, and finds the calls that do not explain them. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';

/** For what the types would refuse. */
export const wrong = (value: unknown): never => value as never;

/** Collects what is printed with a method of the console. */
export function linesOf(t: TestContext, method: 'warn' | 'error'): string[] {
  const lines: string[] = [];
  t.mock.method(console, method, (line: string) => lines.push(line));
  return lines;
}

/** The same bytes, whose number must be even, in each form. */
export function formsOf(bytes: Uint8Array): (ArrayBufferLike | ArrayBufferView | Blob)[] {
  const { buffer } = Uint8Array.from([0, 0, ...bytes]);
  const shared = new SharedArrayBuffer(bytes.length);
  new Uint8Array(shared).set(bytes);
  const copy = buffer.slice(2);
  const views = [new DataView(buffer, 2), new Uint16Array(buffer, 2), Buffer.from(buffer, 2)];
  return [copy, shared, ...views, new Blob([copy]), new File([copy], 'name')];
}

export const promise = Promise.resolve('x');
export const notText = [promise, () => undefined, undefined, null, 5, {}];
export const notData = [...notText, [1, 2]];

/** What the error or the warning must contain, the call, and the values to call it with. */
export type Row = [name: string, call: (value: never) => unknown, values: unknown[]];

const ENGINE =
  /Cannot (read|destructure|use|convert)|is not (a function|iterable)|ERR_INVALID_ARG|Received|be cloned/;

/** Fails unless each call throws or warns with the row's name, in our words. */
export async function assertNamed(t: TestContext, table: readonly Row[]): Promise<void> {
  const warnings = linesOf(t, 'warn');
  const silent = [];
  for (const [name, call, values] of table) {
    for (const [index, value] of values.entries()) {
      const said = await Promise.resolve()
        .then(() => call(wrong(value)))
        .then(() => warnings.join(), String);
      warnings.length = 0;
      if (ENGINE.test(said) || !said.includes(name))
        silent.push(`${name} ${index} of ${String(call)}: ${said}`);
    }
  }
  assert.deepEqual(silent, []);
}
