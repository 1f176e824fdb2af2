/**
 * Times the way of bytes from a program's memory to where JavaScript keeps them: once straight, as
 * the shim goes, and once through the memory of a second wasm instance, as a disk or network stack
 * in wasm would have to.
 */
import { externalKind, ModuleBuilder } from '../../shim/src/abi/module-builder.ts';
import { getParams, name, op, section, valueType } from '../../shim/src/abi/wasm-encoder.ts';
import { nanosecondsPer } from '../support/time.ts';
import { answerWith } from '../support/worker.ts';

/** What is timed. */
export interface CopyRequest {
  readonly size: number;
  /** Where the bytes end: in a new buffer, as a frame or a stored block, or in a kept one, as a page. */
  readonly end: 'new' | 'kept';
}

/** Nanoseconds per transfer. */
export interface CopyTimes {
  readonly straight: number;
  readonly through: number;
}

/** A module with a memory, whose `take(pointer, length)` calls the import `host.post` with the same. */
function stackModule(): Uint8Array<ArrayBuffer> {
  const module = new ModuleBuilder('host');
  const params = [valueType.i32, valueType.i32];
  const post = module.importFunction('post', { params });
  module.define({ exportAs: 'take', params, code: [...getParams(params), op.call, ...post] });
  module.add(section.memory, [0, 16]);
  module.add(section.export, [...name('memory'), externalKind.memory, 0]);
  return module.encode();
}

async function measure({ size, end }: CopyRequest): Promise<CopyTimes> {
  const page = new Uint8Array(size);
  let last = page;
  const deliver = (bytes: Uint8Array<ArrayBuffer>): void => {
    if (end === 'kept') page.set(bytes);
    else last = bytes.slice();
  };
  const guest = new WebAssembly.Memory({ initial: 16 });
  const from = new Uint8Array(guest.buffer, 4096, size);
  const straight = nanosecondsPer(() => {
    deliver(from);
  });

  let to = page;
  const { instance } = await WebAssembly.instantiate(stackModule(), {
    host: {
      post: () => {
        deliver(to);
      },
    },
  });
  const { memory, take } = instance.exports;
  if (!(memory instanceof WebAssembly.Memory) || typeof take !== 'function')
    throw new Error('shape');
  to = new Uint8Array(memory.buffer, 4096, size);
  // cast: stackModule above exports a function of this type.
  const takeBytes = take as (pointer: number, length: number) => void;
  const through = nanosecondsPer(() => {
    to.set(from);
    takeBytes(4096, size);
  });
  if (last.length !== size) throw new Error('nothing was copied');
  return { straight, through };
}

answerWith(measure);
