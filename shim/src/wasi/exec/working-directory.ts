/**
 * Starts a program of wasi-libc, as Rust's are, in a working directory. That library never asks the host
 * for one, and sends `a` and `/a` to it as the same path, so the program itself has to be changed. Its
 * functions are found by their names, or in a stripped program with `chdir` by their code.
 *
 * The directory is stored below the program's data, at the far end of its stack if that comes first.
 */
import { componentSections, Reader } from '../../abi/component.ts';
import { CoreModule } from '../../abi/core-module.ts';
import { Trap } from '../../abi/errors.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { EMPTY_BLOCK, i32Const, op, section, unsigned } from '../../abi/wasm-encoder.ts';
import { concatenate } from '../../concatenate.ts';
import { ProgramError } from '../program.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** Addresses: two buffers, since a call may have two paths; the directory's length; the directory. */
const [OLDER, NEWER, LENGTH, DIRECTORY, END] = [16, 20, 24, 32, 1024];
const BUFFER_SIZE = 8192;
const [SLASH, ERANGE] = [0x2f, 68];

/** In programs that can call `chdir`, this joins a path to the variable with the working directory. */
const JOINING = '__wasilibc_find_relpath_alloc';
/** This takes every path for an absolute one. */
const MATCHING = '__wasilibc_find_abspath';

/** The body of {@link MATCHING} and the allocator's index, in a module that has no {@link JOINING}. */
function functionsToChange(module: CoreModule): { body: Bytes; malloc: number } | undefined {
  const malloc = module.functionNamed('malloc') ?? module.functionNamed('dlmalloc');
  const body = module.bodyOf(module.functionNamed(MATCHING));
  const isJoining = module.functionNamed(JOINING) !== undefined;
  return body === undefined || malloc === undefined || isJoining ? undefined : { body, malloc };
}

/** Makes a module without `chdir` join relative paths to the directory, too. */
export function withJoinedPaths(bytes: Bytes): Bytes {
  const functions = functionsToChange(new CoreModule(bytes));
  if (functions === undefined) return bytes;
  const { body, malloc } = functions;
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

/** The working directory of one command, and whether the command has learned of it. */
export class WorkingDirectory {
  readonly path: string;
  #isKnown: boolean;

  constructor(path: string) {
    this.path = path;
    this.#isKnown = path === '/';
  }

  /** Answers a command that asks through WASI. */
  tell(): string {
    this.#isKnown = true;
    return this.path;
  }

  /** Takes each new instance of the command. @throws ProgramError if the path is too long for it */
  setIn({ bytes, exports: { memory } }: CoreInstance): void {
    if (this.path === '/' || !(memory instanceof WebAssembly.Memory)) return;
    const module = new CoreModule(bytes);
    // Go takes it from the variable PWD.
    this.#isKnown ||= module.customSection('go:buildid').length > 0;
    const view = new DataView(memory.buffer);
    const variable = variableOf(module, view);
    if (variable === undefined && functionsToChange(module) === undefined) return;
    const directory = new TextEncoder().encode(`${this.path}\0`);
    if (DIRECTORY + directory.length > END) {
      throw new ProgramError('the path of the working directory is too long; use another');
    }
    new Uint8Array(memory.buffer).set(directory, DIRECTORY);
    view.setUint32(LENGTH, directory.length - 1, true);
    if (variable !== undefined) view.setUint32(variable, DIRECTORY, true);
    this.#isKnown = true;
  }

  /** Precedes each use of a path from the root. @throws Trap if that may have been a relative one */
  requireKnown(): void {
    if (this.#isKnown) return;
    throw new Trap(
      'the program cannot learn its working directory, so its paths would start at /; run it from /, or do not strip it',
    );
  }
}

/** The address of wasi-libc's pointer to the working directory. */
function variableOf(module: CoreModule, memory: DataView): number | undefined {
  const named = module.bodyOf(module.functionNamed(JOINING) ?? module.functionNamed('getcwd'));
  if (named !== undefined) return findVariable(named, memory);
  // Without names, the joining function is known by its type and by the constants '/' and ERANGE.
  const has = (body: Bytes, code: number[]): boolean =>
    body.some((_, start) => code.every((byte, index) => body[start + index] === byte));
  const found = module
    .bodiesOfType('(i32, i32, i32, i32, i32) -> i32')
    .filter((body) => has(body, i32Const(SLASH)) && has(body, i32Const(ERANGE)))
    .flatMap((body) => findVariable(body, memory) ?? []);
  return found.length === 1 ? found[0] : undefined;
}

/** The address in a function's code at which there is a pointer to the string `/`. */
function findVariable(body: Bytes, memory: DataView): number | undefined {
  const ALIGNMENT = 2;
  const isAddress = (value: number): boolean => value >= END && value <= memory.byteLength - 4;
  const padded = Uint8Array.of(...body, 0, 0, 0, 0, 0);
  for (const [index, byte] of body.entries()) {
    if (byte !== op.i32Const && (byte !== ALIGNMENT || body[index - 1] !== op.i32Load)) continue;
    if (padded.subarray(index + 1, index + 6).every((part) => part >= 0x80)) continue;
    const address = new Reader(padded, index + 1).unsigned();
    const pointer = isAddress(address) ? memory.getUint32(address, true) : 0;
    if (isAddress(pointer) && memory.getUint16(pointer, true) === SLASH) return address;
  }
  return undefined;
}

/** Code that replaces a relative path in local 0 by an absolute one. It uses two new locals. */
function joining(first: number, malloc: number): number[] {
  const get = (local: number): number[] => [op.localGet, ...unsigned(local)];
  const set = (local: number): number[] => [op.localSet, ...unsigned(local)];
  const word = (address: number): number[] => [...i32Const(address), op.i32Load, 2, 0];
  const setWord = (address: number, value: number[]): number[] => [
    ...[...i32Const(address), ...value],
    ...[op.i32Store, 2, 0],
  ];
  const loadByte = [op.i32Load8U, 0, 0];
  const storeByte = [op.i32Store8, 0, 0];
  const copy = [op.miscPrefix, 10, 0, 0];
  const [path, buffer, next] = [0, first, first + 1];
  const advance = (local: number): number[] => [
    ...get(local),
    ...i32Const(1),
    op.i32Add,
    ...set(local),
  ];
  return [
    ...[op.block, EMPTY_BLOCK, ...word(LENGTH), op.i32Eqz, op.brIf, 0],
    ...[...get(path), ...loadByte, ...i32Const(SLASH), op.i32Eq, op.brIf, 0],
    ...[...word(OLDER), ...set(buffer), ...get(buffer), op.i32Eqz, op.if, EMPTY_BLOCK],
    ...[...i32Const(BUFFER_SIZE), op.call, ...unsigned(malloc), ...set(buffer), op.end],
    ...[...setWord(OLDER, word(NEWER)), ...setWord(NEWER, get(buffer))],
    ...[...get(buffer), ...i32Const(DIRECTORY), ...word(LENGTH), ...copy],
    ...[...get(buffer), ...word(LENGTH), op.i32Add, ...set(next)],
    ...[...get(next), ...i32Const(SLASH), ...storeByte],
    // A path that is cut off is still too long for the kernel.
    ...[op.block, EMPTY_BLOCK, op.loop, EMPTY_BLOCK, ...advance(next)],
    ...[...get(path), ...loadByte, op.i32Eqz, op.brIf, 1],
    ...[...get(next), ...get(path), ...loadByte, ...storeByte, ...advance(path)],
    ...[...get(next), ...get(buffer), op.i32Sub, ...i32Const(BUFFER_SIZE - 1), op.i32LtU],
    ...[op.brIf, 0, op.end, op.end, ...get(next), ...i32Const(0), ...storeByte],
    ...[...get(buffer), ...set(path), op.end],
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
  return concatenate(parts);
}
