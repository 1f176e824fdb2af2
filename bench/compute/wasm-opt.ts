/** Runs Binaryen's wasm-opt on a component, which it cannot read by itself. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { componentSections } from '../../shim/src/abi/component.ts';
import { unsigned } from '../../shim/src/abi/wasm-encoder.ts';

const WASM_OPT = join(import.meta.dirname, '../../node_modules/binaryen/bin/wasm-opt');

/** Those that the toolchain uses. With all of them, the output could need more than browsers have. */
const FEATURES = [
  ...['bulk-memory', 'bulk-memory-opt', 'exception-handling', 'multivalue', 'mutable-globals'],
  ...['nontrapping-float-to-int', 'reference-types', 'sign-ext', 'simd', 'gc', 'tail-call'],
];

const PREAMBLE_SIZE = 8;
const CORE_MODULE_SECTION = 1;

/** Writes a copy of the component `from` in which the largest core module is optimized. */
export function optimize(from: string, to: string): void {
  const component = readFileSync(from);
  const sections = Array.from(componentSections(component), ({ id, contents }) => ({
    id,
    bytes: contents.rest(),
  }));
  const largest = sections
    .filter(({ id }) => id === CORE_MODULE_SECTION)
    .reduce((a, b) => (b.bytes.length > a.bytes.length ? b : a));
  const core = `${to}.core`;
  writeFileSync(core, largest.bytes);
  const features = FEATURES.map((feature) => `--enable-${feature}`);
  execFileSync(process.execPath, [WASM_OPT, '-O2', '-g', ...features, core, '-o', core]);
  largest.bytes = readFileSync(core);
  const parts = sections.flatMap(({ id, bytes }) => [
    Buffer.of(id, ...unsigned(bytes.length)),
    bytes,
  ]);
  writeFileSync(to, Buffer.concat([component.subarray(0, PREAMBLE_SIZE), ...parts]));
}
