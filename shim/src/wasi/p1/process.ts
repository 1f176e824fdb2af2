/** Arguments, the environment, random bytes and signals. */
import { call, type Calls, type Memory } from './calls.ts';
import type { Context } from './context.ts';
import { failure } from './errno.ts';
import { BufferSink } from './open-files.ts';

/** The functions that concern the program as a whole, except `proc_exit` and `sched_yield`. */
export function processCalls({ world, memory }: Context): Calls {
  const environment = world['wasi:cli/environment'];
  return {
    ...stringCalls(memory, 'args', () => environment.getArguments()),
    ...stringCalls(memory, 'environ', () =>
      environment.getEnvironment().map((pair) => pair.join('=')),
    ),
    random_get: call('ii', (pointer: number, length: number) => {
      const buffer = memory.bytes(pointer, length);
      world['wasi:random/random'].getRandomBytes(buffer.length, new BufferSink(buffer));
    }),
    proc_raise: call('i', () => {
      throw failure('not-implemented');
    }),
  };
}

/** The two functions by which a program gets a list of C strings. */
function stringCalls(memory: Memory, name: string, strings: () => readonly string[]): Calls {
  const encoded = (): Uint8Array[] =>
    strings().map((text) => new TextEncoder().encode(`${text}\0`));
  return {
    [`${name}_sizes_get`]: call('ii', (count: number, size: number) => {
      const all = encoded();
      memory.setU32(count, all.length);
      memory.setU32(
        size,
        all.reduce((sum, { length }) => sum + length, 0),
      );
    }),
    [`${name}_get`]: call('ii', (pointers: number, buffer: number) => {
      let at = buffer;
      for (const [index, bytes] of encoded().entries()) {
        memory.setU32(pointers + index * 4, at);
        memory.bytes(at, bytes.length).set(bytes);
        at += bytes.length;
      }
    }),
  };
}
