/** Starts worker threads. This module loads little, so that the tool can start one before all else. */
import {
  getEnvironmentData,
  setEnvironmentData,
  Worker,
  type WorkerOptions,
} from 'node:worker_threads';
import type { ScriptCache } from './code-cache.ts';
import { enableFeatures, runtimeProblem } from './engine.ts';
import { runtimeName } from './runtime-name.ts';

/** Under a long load, V8 would let each worker's young generation grow to over 100 MiB. */
const nodeLimits = { maxYoungGenerationSizeMb: 24 };

/**
 * The higher its limit, the further V8 lets a heap grow between collections, by default to four times its
 * live size. That would keep the memories of a dozen ended servers. A server's data is outside this heap.
 */
export const serverLimits = { maxYoungGenerationSizeMb: 12, maxOldGenerationSizeMb: 768 };

/** Each bundle of the package has a copy of this module, so the choice is kept in the thread. */
const LIMITS_SERVERS = 'backtab.limits-servers';

/** Applies {@link serverLimits} from now on, for copies that replace each other. They allow fewer files. */
export function limitServers(): void {
  setEnvironmentData(LIMITS_SERVERS, true);
}

/** By the URL of their script. */
// oxlint-disable-next-line eslint-js/no-restricted-syntax -- they belong to no node yet
const spares = new Map<string, Worker>();

/** `--cpu-prof` and its like, without which a profile would leave out the programs. */
function profilerOptions(): string[] {
  const inherited = process.env['NODE_OPTIONS']?.match(/("[^"]*"|\S)+/g) ?? [];
  const words = [...inherited.map((word) => word.replaceAll('"', '')), ...process.execArgv];
  // With `--cpu-prof-name`, the threads would overwrite each other's files.
  return words.flatMap((word, index) => {
    if (/^--cpu-prof-(dir|interval)$/.test(word)) return words.slice(index, index + 2);
    return /^--cpu-prof($|-(dir|interval)=)/.test(word) ? word : [];
  });
}

/** Starts a thread for a node, or for the keeper. */
export function startThread(
  script: URL,
  options: WorkerOptions,
  resourceLimits = nodeLimits,
): Worker {
  return new Worker(script, {
    ...options,
    // The options and preloads of the user's process are not meant for a node. Deno rejects this one.
    execArgv:
      runtimeName === 'deno' ? [] : ['--disable-warning=ExperimentalWarning', ...profilerOptions()],
    env: { ...process.env, NODE_OPTIONS: '' },
    ...(runtimeName === 'node' && { resourceLimits }),
  });
}

/** Returns a thread that waits for its `ThreadData`. */
export function nodeThread(
  script: URL,
  cache: ScriptCache,
  name = 'backtab node',
  isForServers = false,
): Worker {
  enableFeatures();
  const { maxYoungGenerationSizeMb } = isForServers ? serverLimits : nodeLimits;
  const isLimited = isForServers && getEnvironmentData(LIMITS_SERVERS) === true;
  const limits = isLimited ? serverLimits : { maxYoungGenerationSizeMb };
  const worker =
    spares.get(script.href) ?? startThread(script, { name, workerData: cache }, limits);
  spares.delete(script.href);
  worker.ref();
  return worker;
}

/** Starts the thread of the next node. If that fails, the node starts another, and reports the cause. */
export function startSpareThread(script: URL): void {
  if (runtimeProblem() !== undefined) return;
  try {
    const worker = nodeThread(script, 'none');
    worker.on('error', () => spares.delete(script.href)).unref();
    spares.set(script.href, worker);
  } catch {
    // The permission model forbids threads.
  }
}
