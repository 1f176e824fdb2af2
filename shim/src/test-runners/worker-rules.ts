/**
 * Brings the socket rules into the worker threads that a test starts. Each thread has its own `node:net`, and by
 * default does not read `NODE_OPTIONS` again.
 */
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import threads, { type WorkerOptions } from 'node:worker_threads';
import { runtimeName } from '../nodejs/runtime-name.ts';
import { codeOf, messageOf } from '../thrown.ts';

/** A worker with its own `env` has no variable of ours. */
const RULES_KEY = 'backtab.socket-rules';

/** The rules of the thread that has started this one, as JSON. */
export function inheritedRules(): string | undefined {
  const json = threads.getEnvironmentData(RULES_KEY);
  return typeof json === 'string' ? json : undefined;
}

/** Makes each later worker of this thread load test-child.ts first. @param rules - Returns them as JSON. */
export function passRulesToWorkers(rules: () => string): void {
  if (runtimeName !== 'node') return;
  const preload = ['--require', join(dirname(fileURLToPath(import.meta.url)), 'test-child.cjs')];
  threads.Worker = new Proxy(threads.Worker, {
    construct(Worker, [script, options]: [unknown, WorkerOptions?], derived): object {
      threads.setEnvironmentData(RULES_KEY, rules());
      const start = (flags: readonly string[]): object => {
        const execArgv = flags.includes(String(preload[1])) ? flags : [...preload, ...flags];
        // cast: the class makes objects.
        return Reflect.construct(Worker, [script, { ...options, execArgv }], derived) as object;
      };
      if (options?.execArgv) return start(options.execArgv);
      try {
        return start(process.execArgv);
      } catch (error) {
        if (codeOf(error) !== 'ERR_WORKER_INVALID_EXEC_ARGV') throw error;
        // Options of the whole process apply anyway, and only this message says which they are.
        const refused = messageOf(error).split(/[:,] /);
        return start(withoutFlags(process.execArgv, refused));
      }
    },
  });
  syncBuiltinESMExports();
}

/** Also leaves out a value that follows such a flag. */
function withoutFlags(words: readonly string[], flags: readonly string[]): string[] {
  let isKept = true;
  return words.filter((word) => (isKept = word.startsWith('-') ? !flags.includes(word) : isKept));
}
