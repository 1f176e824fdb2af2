import type { SequentialModel } from './linearizability.ts';

/** What a key holds. `null` means that it is not set. */
export type KeyValue = string | number | null;

/** An operation on one key. Without `key`, all operations concern a single register. */
export type KeyValueInput = { readonly key?: string } & (
  | { readonly f: 'get' }
  | { readonly f: 'put' | 'append'; readonly value: KeyValue }
  | { readonly f: 'cas'; readonly expected: KeyValue; readonly value: KeyValue }
);

/** The output of `get` is the value, and that of `cas` (compare and set) whether it has set it. */
export type KeyValueOutput = KeyValue | boolean | undefined;

/** The model of a key-value store, or of a register. Keys are not set at first. */
export const keyValueModel: SequentialModel<KeyValue, KeyValueInput, KeyValueOutput> = {
  initial: null,
  objectOf: ({ key = '' }) => key,
  apply(state, input) {
    switch (input.f) {
      case 'get':
        return [state, state];
      case 'put':
        return [input.value, undefined];
      case 'append':
        return [input.value === null ? state : `${state ?? ''}${input.value}`, undefined];
      case 'cas':
        return state === input.expected ? [input.value, true] : [state, false];
      default:
        throw new TypeError(`${JSON.stringify(input)}: "f" must be get, put, append or cas`);
    }
  },
};
