/** What `exec` has given the process of a stand-in. Its strings need not be UTF-8. */
import type { SystemCalls } from './system-calls.ts';

export const PATH_SIZE = 4096;

/** The arguments, with `argv[0]`, and the variables as `NAME=VALUE`. */
export interface Strings {
  readonly args: readonly Uint8Array[];
  readonly env: readonly Uint8Array[];
}

/** Reads the strings, which the call `start` lays out as Linux does on a new stack. */
export function readStrings(calls: SystemCalls): Promise<Strings> {
  const AUXILIARY_PAIRS = new Uint8Array(24);
  const read = (stack: number, memory: Uint8Array): Strings => {
    const pointers = new Uint32Array(memory.buffer, stack + 4);
    const list = (first: number): Uint8Array[] =>
      Array.from(pointers.subarray(first, pointers.indexOf(0, first)), (pointer) =>
        memory.slice(pointer, memory.indexOf(0, pointer)),
      );
    const args = list(0);
    return { args, env: list(args.length + 1) };
  };
  return calls.callWith(read, 'start', AUXILIARY_PAIRS);
}

/** @throws Error if the directory has no path */
export async function workingDirectory(calls: SystemCalls): Promise<Uint8Array> {
  const path = await calls.callWith(
    (length, memory, buffer) => length > 0 && memory.slice(buffer, buffer + length - 1),
    ...['getcwd', { output: PATH_SIZE }, PATH_SIZE],
  );
  if (path === false) throw new Error('the working directory was removed; change to another');
  return path;
}
