/**
 * Keeps V8's bytecode of a script for later processes. Node.js's own compile cache is made before a module
 * runs, and so lacks the functions that are compiled at their first call, which are most of a start.
 */
import * as fs from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { Script, type ScriptOptions } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { crc32 } from 'node:zlib';
import { readCacheFile, writeCacheFile } from './cache-files.ts';
import { runtimeName } from './runtime-name.ts';

/** The key under which threads inherit the directory. */
const DIRECTORY = 'backtab.stored-code';

/** Enables the cache for this thread and those that it starts. Only the tool and the pool of `backtab/test` do so. */
export function storeCodeIn(directory: string): void {
  // An empty HOME gives a path in the project, whose files must not run as code. In Bun and Deno,
  // `process.version` does not identify the engine.
  const isUsable = isAbsolute(directory) && runtimeName === 'node';
  // Stored code has no counters for coverage.
  if (process.env['NODE_DISABLE_COMPILE_CACHE'] || process.env['NODE_V8_COVERAGE']) return;
  setEnvironmentData(DIRECTORY, isUsable && directory);
}

/** A script whose result is a function. */
export interface FunctionScript {
  readonly script: Script;
  /** Stores what has been compiled so far, unless the cache has the script. Never throws. */
  readonly store: () => void;
}

/** Compiles a file as the body of a function, with the stored code unless the options have some. */
export function compileFile(
  filename: string,
  parameters: string,
  options: ScriptOptions = {},
): FunctionScript {
  const parts = [`(function (${parameters}) {`, fs.readFileSync(filename), '\n})'];
  const source = Buffer.concat(parts.map((it) => (typeof it === 'string' ? Buffer.from(it) : it)));
  const file = options.cachedData ? undefined : fileFor(filename, source);
  // V8 trusts the code, so it must be intact, and not from another user.
  const cachedData = file === undefined ? undefined : readCacheFile(file);
  const script = new Script(source.toString(), { filename, cachedData, ...options });
  let isStored = script.cachedDataRejected === false;
  const store = (): void => {
    if (file !== undefined && !isStored) write(file, script);
    isStored = true;
  };
  return { script, store };
}

/** V8 itself compares only its version, its flags and the length of the source. */
function fileFor(filename: string, source: Uint8Array): string | undefined {
  const directory = getEnvironmentData(DIRECTORY);
  // Node.js 21 lacks the function.
  if (typeof directory !== 'string' || typeof crc32 !== 'function') return undefined;
  const place = crc32([filename, process.execPath, process.version, process.arch].join());
  return join(directory, `${basename(filename)}-${place}-${crc32(source)}`);
}

function write(file: string, script: Script): void {
  try {
    writeCacheFile(file, () => script.createCachedData());
  } catch {
    // Without a cache, as in a read-only home, the next start only takes longer.
  }
}
