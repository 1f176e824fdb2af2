/**
 * Starts a program of wasi-libc, as Rust's are, in a working directory. That library never asks the host
 * for one, and sends `a` and `/a` to it as the same path, so the program itself has to be changed. Its
 * functions are found by their names.
 *
 * The directory is stored below the program's data, at the far end of its stack if that comes first.
 */
import { componentSections, Reader } from '../../abi/component.ts';
import { CoreModule } from '../../abi/core-module.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { section, signed, unsigned } from '../../abi/wasm-encoder.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** Addresses: two buffers, since a call may have two paths; the directory's length; the directory. */
const [OLDER, NEWER, LENGTH, DIRECTORY, END] = [16, 20, 24, 32, 1024];
const BUFFER_SIZE = 8192;
const SLASH = 0x2f;

/** In programs that can call `chdir`, this joins a path to the variable with the working directory. */
const JOINING = '__wasilibc_find_relpath_alloc';
/** This takes every path for an absolute one. */
const MATCHING = '__wasilibc_find_abspath';

/** Makes a module without `chdir` join relative paths to the directory, too. */
export function withJoinedPaths(bytes: Bytes): Bytes {
  const module = new CoreModule(bytes);
  const malloc = module.functionNamed('malloc') ?? module.functionNamed('dlmalloc');
  const body = module.bodyOf(module.functionNamed(MATCHING));
  if (body === undefined || malloc === undefined || module.functionNamed(JOINING) !== undefined) {
    return bytes;
  }
  const reader = new Reader(body, 0);
  const groups = Array.from({ length: reader.count() }, () => [reader.unsigned(), reader.byte()]);
  const PARAMETERS = 3;
  const first = groups.reduce((sum, [count = 0]) => sum + count, PARAMETERS);
  const locals = [...groups, [2, 0x7f]].flatMap(([count = 0, type = 0]) => [
    ...unsigned(count),
    type,
  ]);
  const code = [
    ...unsigned(groups.length + 1),
    ...locals,
    ...joining(first, malloc),
    ...reader.rest(),
  ];
  return withBody(bytes, body, code);
}

/** Sets the directory in a new instance. Returns false if it is too long. */
export function setWorkingDirectory({ bytes, exports }: CoreInstance, path: string): boolean {
  const module = new CoreModule(bytes);
  const { memory } = exports;
  if (path === '/' || !(memory instanceof WebAssembly.Memory)) return true;
  if (module.functionNamed(MATCHING) === undefined) return true;
  const directory = new TextEncoder().encode(`${path}\0`);
  if (DIRECTORY + directory.length > END) return false;
  const view = new DataView(memory.buffer);
  new Uint8Array(memory.buffer).set(directory, DIRECTORY);
  view.setUint32(LENGTH, directory.length - 1, true);
  const user = module.bodyOf(module.functionNamed('getcwd') ?? module.functionNamed(JOINING));
  const variable = user && findVariable(user, view);
  if (variable !== undefined) view.setUint32(variable, DIRECTORY, true);
  return true;
}

/** The address in a function's code at which there is a pointer to the string `/`. */
function findVariable(body: Bytes, memory: DataView): number | undefined {
  const [LOAD, ALIGNMENT, CONSTANT] = [0x28, 2, 0x41];
  const isAddress = (value: number): boolean => value >= END && value <= memory.byteLength - 4;
  const padded = Uint8Array.of(...body, 0, 0, 0, 0, 0);
  for (const [index, byte] of body.entries()) {
    if (byte !== CONSTANT && (byte !== ALIGNMENT || body[index - 1] !== LOAD)) continue;
    if (padded.subarray(index + 1, index + 6).every((part) => part >= 0x80)) continue;
    const address = new Reader(padded, index + 1).unsigned();
    const pointer = isAddress(address) ? memory.getUint32(address, true) : 0;
    if (isAddress(pointer) && memory.getUint16(pointer, true) === SLASH) return address;
  }
  return undefined;
}

/** Code that replaces a relative path in local 0 by an absolute one. It uses two new locals. */
function joining(first: number, malloc: number): number[] {
  const get = (local: number): number[] => [0x20, ...unsigned(local)];
  const set = (local: number): number[] => [0x21, ...unsigned(local)];
  const constant = (value: number): number[] => [0x41, ...signed(value)];
  const word = (address: number): number[] => [...constant(address), 0x28, 2, 0];
  const setWord = (address: number, value: number[]): number[] => [
    ...[...constant(address), ...value],
    ...[0x36, 2, 0],
  ];
  const [loadByte, storeByte, copy] = [
    [0x2d, 0, 0],
    [0x3a, 0, 0],
    [0xfc, 10, 0, 0],
  ];
  const [BLOCK, LOOP, IF, EMPTY, END_BLOCK, BR_IF, CALL] = [2, 3, 4, 0x40, 0x0b, 0x0d, 0x10];
  const [IS_ZERO, EQUAL, LESS, ADD, SUBTRACT] = [0x45, 0x46, 0x49, 0x6a, 0x6b];
  const [path, buffer, next] = [0, first, first + 1];
  const advance = (local: number): number[] => [...get(local), ...constant(1), ADD, ...set(local)];
  return [
    ...[BLOCK, EMPTY, ...word(LENGTH), IS_ZERO, BR_IF, 0],
    ...[...get(path), ...loadByte, ...constant(SLASH), EQUAL, BR_IF, 0],
    ...[...word(OLDER), ...set(buffer), ...get(buffer), IS_ZERO, IF, EMPTY],
    ...[...constant(BUFFER_SIZE), CALL, ...unsigned(malloc), ...set(buffer), END_BLOCK],
    ...[...setWord(OLDER, word(NEWER)), ...setWord(NEWER, get(buffer))],
    ...[...get(buffer), ...constant(DIRECTORY), ...word(LENGTH), ...copy],
    ...[...get(buffer), ...word(LENGTH), ADD, ...set(next)],
    ...[...get(next), ...constant(SLASH), ...storeByte],
    // A path that is cut off is still too long for the kernel.
    ...[BLOCK, EMPTY, LOOP, EMPTY, ...advance(next), ...get(path), ...loadByte, IS_ZERO, BR_IF, 1],
    ...[...get(next), ...get(path), ...loadByte, ...storeByte, ...advance(path)],
    ...[...get(next), ...get(buffer), SUBTRACT, ...constant(BUFFER_SIZE - 1), LESS, BR_IF, 0],
    ...[END_BLOCK, END_BLOCK, ...get(next), ...constant(0), ...storeByte],
    ...[...get(buffer), ...set(path), END_BLOCK],
  ];
}

/** Replaces one function's body, which is a view of `bytes`. */
function withBody(bytes: Bytes, old: Bytes, body: readonly number[]): Bytes {
  const sized = (parts: Uint8Array[]): Uint8Array[] => [
    Uint8Array.from(unsigned(parts.reduce((sum, part) => sum + part.length, 0))),
    ...parts,
  ];
  const parts: Uint8Array[] = [bytes.subarray(0, 8)];
  for (const { id, contents } of componentSections(bytes)) {
    const whole = contents.rest();
    let inner: Uint8Array[] = [whole];
    if (id === section.code) {
      const begin = old.byteOffset - whole.byteOffset;
      // The last byte of the function before it is `end`, and those of its size but the last have bit 7.
      let size = begin - 1;
      while ((whole[size - 1] ?? 0) >= 0x80) size--;
      const after = whole.subarray(begin + old.length);
      inner = [whole.subarray(0, size), ...sized([Uint8Array.from(body)]), after];
    }
    parts.push(Uint8Array.of(id), ...sized(inner));
  }
  const result = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  parts.reduce((offset, part) => (result.set(part, offset), offset + part.length), 0);
  return result;
}
