/** Runs Binaryen's wasm-opt on a component, which it cannot read by itself. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ByteWriter } from '../../shim/src/disk/commit/bytes.ts';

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
  let largest = { header: 0, start: 0, end: 0 };
  for (let header = PREAMBLE_SIZE; header < component.length;) {
    let start = header + 1;
    let size = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      byte = component.readUint8(start++);
      size |= (byte & 0x7f) << shift;
    }
    if (component[header] === CORE_MODULE_SECTION && size > largest.end - largest.start) {
      largest = { header, start, end: start + size };
    }
    header = start + size;
  }
  const core = `${to}.core`;
  writeFileSync(core, component.subarray(largest.start, largest.end));
  const features = FEATURES.map((feature) => `--enable-${feature}`);
  execFileSync(process.execPath, [WASM_OPT, '-O2', '-g', ...features, core, '-o', core]);
  const module = readFileSync(core);
  const size = new ByteWriter();
  size.varint(module.length);
  const before = component.subarray(0, largest.header + 1);
  writeFileSync(
    to,
    Buffer.concat([before, size.finish(), module, component.subarray(largest.end)]),
  );
}
