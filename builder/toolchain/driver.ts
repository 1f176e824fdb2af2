/** `driver/driver.mjs` of the SDK package: runs the compiler driver, which is WebAssembly, in this process. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runDriver } from '../../sdk/link/driver.mjs';
import { nodeSystem } from '../../sdk/link/node-system.mjs';
import { mallocTuning } from '../malloc-tuning.ts';
import { thisPlatform } from '../platform.ts';

/**
 * @param name one of the driver's names in the toolchain's `bin`
 * @returns the exit status
 */
export function compile(toolchain: string, name: string, args: readonly string[]): number {
  Object.assign(process.env, mallocTuning);
  const module = new WebAssembly.Module(readFileSync(join(toolchain, 'driver/driver.wasm')));
  const self = thisPlatform().withSlashes(join(toolchain, 'bin', name));
  return runDriver(module, nodeSystem(), [self, ...args]);
}
