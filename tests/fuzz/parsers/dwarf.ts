/** Valid modules with damaged debug information and names, which must not cost a trap its report. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { toolchain } from '../../../builder/checkout.ts';
import { Reader } from '../../../shim/src/abi/component.ts';
import { CoreModule } from '../../../shim/src/abi/core-module.ts';
import { ORIGINS_SECTION } from '../../../shim/src/abi/dwarf/origins.ts';
import { TrapDetails } from '../../../shim/src/abi/trap-details.ts';
import { name } from '../../../shim/src/abi/wasm-encoder.ts';
import { concatenate } from '../../../shim/src/concatenate.ts';
import type { Random } from '../../../shim/src/disk/testing/random.ts';
import type { Fuzzer } from './main.ts';
import { mutateBytes, repeat, sectionsOf, withSections, type Bytes } from './mutate.ts';

const source = `
  volatile int sink;
  namespace outer {
    struct Inner {
      static int inlined(int n) { for (int i = 0; i < n; i++) sink = sink + i; return sink; }
    };
  }
  int target(int n) { return n > 3 ? outer::Inner::inlined(n) : 0; }
  int (*volatile pointer)(int) = target;
  extern "C" int _start(int n) { return outer::Inner::inlined(pointer(n)) + target(n); }`;

function compile(version: number): Bytes {
  const options = ['--target=wasm32', '-O1', `-gdwarf-${version}`, '-fdebug-compilation-dir=/src'];
  // clang would run a wasm-opt that it finds in PATH.
  const args = [...options, '--no-wasm-opt', '-nostdlib', '-xc++', '-', '-o', '-'];
  return new Uint8Array(execFileSync(join(toolchain, 'llvm/bin/clang'), args, { input: source }));
}

const modules = [4, 5].map((version) => {
  const bytes = compile(version);
  const module = new CoreModule(bytes);
  const frames = Array.from(bytes, (_, offset) => ({
    name: '',
    index: module.functionAt(offset) ?? -1,
    offset,
  }));
  return { bytes, frames: frames.filter(({ index }) => index !== -1) };
});

function mutateCustomSection(random: Random, module: Bytes): Bytes {
  const sections = sectionsOf(module);
  if (random.below(10) === 0) {
    const origins = repeat<Uint8Array>(random, Uint8Array.of(2, 0, 2, 4, 0, 40, 9, 1), mutateBytes);
    const contents = concatenate([Uint8Array.from(name(ORIGINS_SECTION)), origins]);
    return withSections(module, [...sections, { id: 0, contents }]);
  }
  const chosen = random.pick(sections.filter(({ id }) => id === 0));
  const reader = new Reader(chosen.contents, 0);
  const [title, old] = [reader.name(), reader.rest()];
  const data = mutateBytes(random, old);
  // The length of a section's one unit stays right.
  if (/_(info|line)$/.test(title) && data.length !== old.length && data.length >= 4) {
    new DataView(data.buffer).setUint32(0, data.length - 4, true);
  }
  const contents = concatenate([Uint8Array.from(name(title)), data]);
  return withSections(module, sections.with(sections.indexOf(chosen), { id: 0, contents }));
}

const exports = { 'backtab:callee': new WebAssembly.Global({ value: 'i32' }, 1) };

export const fuzz: Fuzzer = (random) => {
  const { bytes, frames } = random.pick(modules);
  const details = new TrapDetails([{ bytes: repeat(random, bytes, mutateCustomSection), exports }]);
  const calls = frames.filter(({ offset }) => bytes[offset] === 0x11);
  assert.ok(calls.some((frame) => details.explainCall(frame, 'signature mismatch') !== undefined));
  const lines = Array.from({ length: 4 }, () => details.sourceLines(random.pick(frames)) ?? '');
  return lines.join('') !== '';
};
