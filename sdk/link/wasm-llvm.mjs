// @ts-check
/** Runs clang, wasm-ld or another tool of LLVM's WebAssembly build on this machine's files. */
import { Buffer } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import process from 'node:process';
import { setFlagsFromString } from 'node:v8';

const { WebAssembly } = globalThis;

/**
 * The address of wasi-libc's pointer to the working directory, in the one build of LLVM that
 * builder/toolchain/wasm-llvm.ts accepts. WASI has no working directory, and wasm-ld no option for one.
 * It is the pointer to "/" that changes during `clang -working-directory`.
 */
const WORKING_DIRECTORY = 17_848_568;
const PAGE_SIZE = 65_536;

/** @param {WebAssembly.Memory} memory */
function setWorkingDirectory(memory) {
  const place = memory.grow(1) * PAGE_SIZE;
  const bytes = Buffer.from(memory.buffer);
  if (bytes.readUInt16LE(bytes.readUInt32LE(WORKING_DIRECTORY)) !== '/'.charCodeAt(0)) {
    throw new Error('this is an unknown build of LLVM; run npx backtab setup');
  }
  bytes.write(process.cwd(), place);
  bytes.writeUInt32LE(place, WORKING_DIRECTORY);
}

/**
 * Whether clang's arguments are those of one of its jobs, which takes no options of clang's own.
 * @param {string} first
 */
function isJob(first) {
  const file = first.startsWith('@') && existsSync(first.slice(1));
  return /^"?-cc1/.test(file ? readFileSync(first.slice(1), 'utf8') : first);
}

/**
 * @param {string} directory has `llvm.wasm`, and clang's headers in `include`
 * @param {string} tool the path of the command that was called, whose name selects the tool
 * @param {string[]} args
 * @returns {Promise<number>} the exit status
 */
export async function runLlvm(directory, tool, args) {
  // A run calls a fraction of the module's functions. Fast calls can crash node:wasi in Node.js 22.
  for (const flag of ['--wasm-lazy-validation', '--no-turbo-fast-api-calls'])
    setFlagsFromString(flag);
  // Build systems take any output for a fault, and node:wasi says that it is experimental.
  process.removeAllListeners('warning');
  const { WASI } = await import('node:wasi');
  // With the first of these, clang's jobs name this command.
  const own = basename(tool).startsWith('clang') && !isJob(args[0] ?? '');
  const added = own ? ['-no-canonical-prefixes', `-resource-dir=${directory}`] : [];
  const wasi = new WASI({
    version: 'preview1',
    args: [tool, ...added, ...args],
    env: process.env,
    preopens: { '/': '/' },
    returnOnExit: true,
  });
  const module = new WebAssembly.Module(readFileSync(join(directory, 'llvm.wasm')));
  const instance = new WebAssembly.Instance(module, { wasi_snapshot_preview1: wasi.wasiImport });
  setWorkingDirectory(/** @type {WebAssembly.Memory} */ (instance.exports['memory']));
  return wasi.start(instance);
}
