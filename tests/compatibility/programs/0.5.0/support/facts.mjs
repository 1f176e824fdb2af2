/** Prints facts, one to a line. */
import { setInterval } from 'node:timers';
import { setTimeout as delay } from 'node:timers/promises';

const printed = new Set();

// A broken promise can leave a script waiting for ever.
const stuck = setInterval(() => {
  console.error(`The script is stuck after: ${[...printed].at(-1)}`);
  process.exit(1);
}, 120_000).unref();

function print(line) {
  if (printed.has(line)) return;
  console.log(line);
  stuck.refresh();
  printed.add(line);
}

export function fact(subject, value) {
  print(`${subject} = ${JSON.stringify(value)}`);
}

/** Prints the named members of an object. */
export function facts(subject, object, keys = Object.keys(object)) {
  for (const key of keys) fact(`${subject} ${key}`, object[key]);
}

function typeOf(value) {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value) ? 'ISO 8601 string' : typeof value;
}

/** Prints the type at each path of a JSON document, and the values of the members in `exact`. */
export function shape(subject, value, exact = [], path = '$', key = '') {
  const type = typeOf(value);
  print(`${subject} ${path}: ${type}`);
  if (type === 'array') for (const item of value) shape(subject, item, exact, `${path}[]`, key);
  else if (type === 'object') {
    for (const [name, member] of Object.entries(value))
      shape(subject, member, exact, `${path}.${/^[\da-f]{64}$/.test(name) ? 'SHA' : name}`, name);
  } else if (exact.includes(key)) fact(`${subject} ${path}`, value);
}

/** Prints a response's status, and those of its headers that are named. */
export function head(subject, { status, headers }, names = []) {
  fact(`${subject} status`, status);
  for (const name of names) fact(`${subject} header ${name}`, headers.get(name));
}

/** Resolves to `done`, or to the code of the error. */
export const outcome = (promise) =>
  promise.then(
    () => 'done',
    (error) => error.code ?? error.name,
  );

/** Resolves to the first result of `check` that is truthy. */
export async function until(check) {
  for (;;) {
    const result = await check();
    if (result) return result;
    await delay(20);
  }
}
