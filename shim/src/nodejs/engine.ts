import { setFlagsFromString } from 'node:v8';

/** The first version whose V8 has JSPI in its final form, and `node:sqlite` without a flag. */
const OLDEST_MAJOR = 24;

/**
 * Returns a message that says why this Node.js cannot run programs, or `undefined` if it can.
 *
 * @param version - The version to ask about, such as `22.12.0`. The default is the running one.
 */
export function runtimeProblem(version = process.versions.node): string | undefined {
  if (Number.parseInt(version) >= OLDEST_MAJOR) return undefined;
  return (
    `Node.js ${version} has no WebAssembly JavaScript Promise Integration (JSPI), which backtab ` +
    `needs to run programs without a browser: use Node.js ${OLDEST_MAJOR} or newer`
  );
}

/** A module that declares the type `(func (param exnref))`. */
const usesExnref = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 0x60, 1, 0x69, 0);

let isEnabled = false;

/**
 * Enables JSPI and exceptions for worker threads that start later. Early releases of Node.js 24 have
 * both behind flags, which a worker's `execArgv` does not accept.
 */
export function enableFeatures(): void {
  if (isEnabled) return;
  isEnabled = true;
  if (!('Suspending' in WebAssembly)) setFlagsFromString('--experimental-wasm-jspi');
  if (!WebAssembly.validate(usesExnref)) setFlagsFromString('--experimental-wasm-exnref');
}
