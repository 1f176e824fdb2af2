/** Shortens the start of a process that has only test servers, and so may choose V8's options for them. */
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runtimeProblem } from '../../nodejs/engine.ts';
import { cacheDirectory } from '../../nodejs/home.ts';
import { runtimeName } from '../../nodejs/runtime-name.ts';
import { storeCodeIn } from '../../nodejs/stored-code.ts';
import { privateDirectory } from '../protocol.ts';

/** V8 is running already, so they must not change its calling conventions, as `--no-wasm-inlining` would. */
const flags = [
  // A run calls few of a server's functions. Each is still validated before its first call.
  '--wasm-lazy-validation',
  // By default, V8 optimizes much that only the start runs often.
  '--wasm-tiering-budget=40000000',
  '--invocation-count-for-maglev=1500',
  '--invocation-count-for-turbofan=20000',
  // The young generations are so small that helper threads mostly wait.
  '--no-parallel-scavenge',
];

/** Call it before a server package is imported. */
export function prepareQuickStart(): void {
  if (runtimeName !== 'node' || runtimeProblem() !== undefined) return;
  // Node.js does not document the flags, and complains of one that V8 no longer has.
  if (Number.parseInt(process.versions.v8) <= 14) setFlagsFromString(flags.join(' '));
  // V8 refuses bytecode that was made under other flags, such as that of `backtab run`.
  storeCodeIn(cacheDirectory('test-bytecode') ?? '');
  if (process.env['NODE_V8_COVERAGE']) return;
  try {
    // Node.js sets its own cache no limit, and by default keeps it where other users can write.
    const directory = join(privateDirectory(), 'modules');
    process.getBuiltinModule('node:module').enableCompileCache(directory);
  } catch {
    // The start only takes longer.
  }
}
