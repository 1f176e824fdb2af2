/** Shows the payload of a `ComponentError` in its message. */

const MAX_DEPTH = 4;
const MAX_LENGTH = 200;
const OMITTED = '…';

/** The payload's values, shortened. `undefined` if it is absent, or an object such as a resource. */
export function payloadText(payload: unknown): string | undefined {
  const text = payload === undefined ? OMITTED : textOf(payload, MAX_DEPTH);
  if (text === OMITTED) return undefined;
  return text.length > MAX_LENGTH ? text.slice(0, MAX_LENGTH).toWellFormed() + OMITTED : text;
}

function textOf(value: unknown, depth: number): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, MAX_LENGTH));
  if (typeof value === 'function') return OMITTED;
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth === 0) return OMITTED;
  if (Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value)) {
    // cast: it is an array or a typed array.
    return `[${joined(value as Iterable<unknown>, (item) => textOf(item, depth - 1))}]`;
  }
  // A plain object of any realm inherits from one object at most.
  if (Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) !== null) return OMITTED;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
  // A getter belongs to a resource's object, and may throw.
  if (fields.some(([, field]) => !('value' in field))) return OMITTED;
  return `{ ${joined(fields, ([key, field]) => `${key}: ${textOf(field.value, depth - 1)}`)} }`;
}

/** Stops where the text is cut anyway, since a list may have millions of items. */
function joined<Item>(items: Iterable<Item>, show: (item: Item) => string): string {
  let text = '';
  for (const item of items) {
    if (text.length > MAX_LENGTH) break;
    text += (text && ', ') + show(item);
  }
  return text;
}
