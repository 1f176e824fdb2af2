/**
 * What sdk/rust/bin/rustc.sh calls for a crate that must differ. It prints the file to compile, or the
 * folder of the library to link.
 *
 *     adapt COMPILERS_AS_JSON SYSROOT CRATE FILE RUSTC_ARGUMENT…
 *     adapt COMPILERS_AS_JSON SYSROOT without-wasm64 FILE
 *     adapt COMPILERS_AS_JSON SYSROOT jemalloc
 */
import { basename, dirname, join } from 'node:path';
import { ToolError, toolStatus } from '../errors.ts';
import { adaptedCrate } from './adapted-crates.ts';
import type { Compilers } from './compiler.ts';
import { systemJemalloc } from './jemalloc.ts';
import { withoutWasm64 } from './without-wasm64.ts';

const [json = '', sysroot = '', name = '', file = '', ...args] = process.argv.slice(2);
try {
  // cast: written by tools.ts.
  const compilers = JSON.parse(json) as Compilers;
  const source =
    name === 'jemalloc'
      ? await systemJemalloc(compilers)
      : name !== 'without-wasm64'
        ? await adaptedCrate(compilers, sysroot, name, dirname(file), args)
        : await withoutWasm64(process.env['CARGO_MANIFEST_DIR'] ?? '', dirname(file));
  console.log(join(source, basename(file)));
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  console.error(`backtab: ${error.message}`);
  process.exitCode = toolStatus.failure;
}
