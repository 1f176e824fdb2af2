/** Errors that pass between server packages, stacks and the tool, which may each have their own classes. */

/** How many lines an error message quotes. */
const QUOTED_LINES = 20;

/** An error whose message ends with a program's last lines. Its `summary` is the message without them. */
export function errorWithOutput(summary: string, output: string): Error {
  const lines = output.trimEnd().split('\n').slice(-QUOTED_LINES).join('\n');
  const message = lines === '' ? summary : `${summary}. Its last output was:\n${lines}`;
  return Object.assign(new Error(message), { summary });
}

/** The message of anything thrown, for a reader who has seen the program's output. */
export function summaryOf(error: unknown): string {
  return memberOf(error, 'summary') ?? messageOf(error);
}

/** The message of anything thrown. */
export function messageOf(error: unknown): string {
  return memberOf(error, 'message') ?? String(error);
}

/** The code of an error, such as an errno name. */
export function codeOf(error: unknown): string | undefined {
  return memberOf(error, 'code');
}

/** Under a test runner, the errors of Node.js belong to another realm, so `instanceof` would fail. */
function memberOf(error: unknown, key: string): string | undefined {
  const member: unknown = typeof error === 'object' && error ? Reflect.get(error, key) : undefined;
  return typeof member === 'string' ? member : undefined;
}
