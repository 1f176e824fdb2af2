/** The first inputs of wasm_fuzzer.cc: objects, an archive and modules, as clang and wasm-ld write them. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';

/** Bytes of the fuzzer's options: none, all passes without threads, and all with threads. */
const optionBytes = [0b000000, 0b1100111, 0b011111];

/** Writes the inputs into a directory. @returns their paths */
export function writeWasmSeeds(directory: string): string[] {
  const paths: string[] = [];
  mkdirSync(directory, { recursive: true });
  const cwd = mkdtempSync(join(tmpdir(), 'backtab-seeds-'));
  const run = (tool: string, ...args: string[]): void => {
    execFileSync(join(toolchain, tool), args, { cwd });
  };
  const keep = (file: string, options: readonly number[]): void => {
    for (const byte of options) {
      const input = Buffer.concat([Uint8Array.of(byte), readFileSync(join(cwd, file))]);
      const path = join(directory, `${file}-${byte}`);
      writeFileSync(path, input);
      paths.push(path);
    }
  };
  // Debug information changes what the passes do, and must not depend on where the checkout is.
  const debug = ['-gline-tables-only', '-ffile-compilation-dir=.'];
  writeFileSync(join(cwd, 'seed.cc'), readFileSync(join(import.meta.dirname, 'wasm_seed.cc')));
  const variants = { plain: [], debug, fork: ['-DFORK'], 'fork-debug': ['-DFORK', ...debug] };
  for (const [name, flags] of Object.entries(variants)) {
    run('bin/backtab-c++', '-O1', '-msimd128', '-mtail-call', ...flags, '-c', 'seed.cc');
    const linking = ['--no-entry', '--export-dynamic', '--no-gc-sections', '--allow-undefined'];
    run('llvm/bin/wasm-ld', ...linking, '--no-demangle', 'seed.o', '-o', name);
    keep(name, optionBytes);
  }
  run('llvm/bin/llvm-ar', 'rc', 'seed.a', 'seed.o');
  for (const file of ['seed.o', 'seed.a']) keep(file, [0]);
  rmSync(cwd, { recursive: true });
  return paths;
}
