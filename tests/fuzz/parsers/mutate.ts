/** Mutations that keep the frame around what they change, so that parsers get past their first checks. */
import { componentSections } from '../../../shim/src/abi/component.ts';
import { unsigned } from '../../../shim/src/abi/wasm-encoder.ts';
import { concatenate } from '../../../shim/src/concatenate.ts';
import type { Random } from '../../../shim/src/disk/testing/random.ts';

export type Bytes = Uint8Array<ArrayBuffer>;

/** LEB128 numbers at the limits of lengths, counts and indices, and some that are too long. */
const numbers = [
  ...[0, 1, 0x7f, 0x80, 2 ** 16, 2 ** 25 - 1, 2 ** 31 - 1, 2 ** 32 - 1].map(unsigned),
  ...[4, 7, 9, 200].map((length) => [...Array<number>(length).fill(0xff), 0x0f]),
  [...Array<number>(200).fill(0x80), 0],
];

/** Changes, inserts, removes or repeats a few bytes. */
export function mutateBytes(random: Random, bytes: Uint8Array): Bytes {
  // Lengths, counts and versions are mostly at the start.
  const at = random.below(
    random.pick([Math.min(bytes.length, 32), bytes.length, bytes.length]) + 1,
  );
  const from = random.below(bytes.length + 1);
  const byte = bytes[at] ?? 0;
  const [removed, inserted] = random.pick<() => [number, ArrayLike<number>]>([
    () => [1, [byte ^ (1 << random.below(8))]],
    () => [1, [byte + random.pick([-1, 1])]],
    () => [1, [random.below(random.pick([8, 256]))]],
    () => [1, [bytes[from] ?? 0]],
    () => [1, random.pick(numbers)],
    () => [4, [0xff, 0xff, 0xff, random.pick([0, 0x7f, 0xff])]],
    () => [random.pick([1, 2, 8, bytes.length]), []],
    () => [random.below(8), bytes.subarray(from, from + random.below(24))],
  ])();
  return concatenate([
    bytes.subarray(0, at),
    Uint8Array.from(inserted),
    bytes.subarray(at + removed),
  ]);
}

/** A section of a module or a component. */
export interface Section {
  readonly id: number;
  readonly contents: Bytes;
}

export function sectionsOf(binary: Bytes): Section[] {
  return Array.from(componentSections(binary), ({ id, contents }) => ({
    id,
    contents: contents.rest(),
  }));
}

/** A binary of the same kind with other sections. */
export function withSections(binary: Bytes, sections: readonly Section[]): Bytes {
  const parts = sections.flatMap(({ id, contents }) => [
    Uint8Array.of(id, ...unsigned(contents.length)),
    contents,
  ]);
  return concatenate([binary.subarray(0, 8), ...parts]);
}

/** Changes one section of a binary, or of a binary inside it. All lengths around it stay right. */
export function mutateBinary(random: Random, binary: Bytes): Bytes {
  let sections;
  try {
    sections = sectionsOf(binary);
  } catch {
    return binary;
  }
  const index = random.below(sections.length || 1);
  const chosen = sections[index];
  if (chosen === undefined || random.below(50) === 0) return mutateBytes(random, binary);
  const { id, contents } = chosen;
  const inner = Buffer.from(contents).indexOf('\0asm');
  const choice = random.below(12);
  if (choice === 0) sections.splice(index, 1);
  else if (choice === 1) sections.splice(random.below(sections.length), 0, chosen);
  else if (choice === 2) sections[index] = { id: random.below(14), contents };
  else if (inner === -1) sections[index] = { id, contents: mutateBytes(random, contents) };
  else {
    const mutated = mutateBinary(random, contents.subarray(inner));
    sections[index] = { id, contents: concatenate([contents.subarray(0, inner), mutated]) };
  }
  return withSections(binary, sections);
}

/** Applies a mutation a few times, mostly once. */
export function repeat<T>(random: Random, value: T, mutate: (random: Random, value: T) => T): T {
  const mutated = mutate(random, value);
  return random.below(3) === 0 ? repeat(random, mutated, mutate) : mutated;
}
