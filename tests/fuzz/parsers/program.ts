/** Modules and components of each kind, for all that reads a program before it runs. */
import assert from 'node:assert/strict';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';
import { withExportedState } from '../../../shim/src/wasi/http/reset/exported-state.ts';
import { handler, service } from '../../../shim/src/wasi/http/testing/programs.ts';
import { cat } from '../../../shim/src/wasi/p3/testing/commands.ts';
import { compileImage } from '../../../shim/src/wasi/processes/image.ts';
import { loadProgram, ProgramError } from '../../../shim/src/wasi/program.ts';
import { embedWorld } from '../../../shim/src/wasi/testing/components.ts';
import { composedCommand, preview1Command } from '../../../shim/src/wasi/testing/programs.ts';
import { watCommand } from '../../../shim/src/wasi/testing/wat.ts';
import type { Fuzzer } from './main.ts';
import { mutateBinary, repeat } from './mutate.ts';

const module = await watCommand({
  definitions: `(table 1 funcref) (elem (i32.const 0) $begin) (start $begin)
    (func $begin (drop (i32x4.extract_lane 1 (v128.load (i32.const 0))))
      (block (br_table 0 0 (i32.const 1))) (memory.fill (i32.const 0) (i32.const 0) (i32.const 0)))`,
  body: '(call_indirect (i32.const 0))',
});
const world = { imports: ['wasi:cli/stdout'], exports: ['wasi:cli/run'] };
const programs = [
  module,
  await embedWorld(module, world),
  await preview1Command('text', 1),
  await composedCommand(),
  await handler(),
  await service(),
  await cat(),
];

export const fuzz: Fuzzer = async (random) => {
  const binary = repeat(random, random.pick(programs), mutateBinary);
  await compileImage(testHost, binary);
  const rewritten = withExportedState(binary);
  const isValid = WebAssembly.validate(binary);
  if (isValid)
    assert.ok(WebAssembly.validate(rewritten), 'exporting the state has broken a module');
  try {
    await loadProgram(testHost, binary);
    return true;
  } catch (error) {
    // The engine's own RangeErrors would pass for the readers' ones.
    if (error instanceof ProgramError && !/Invalid .*length|call stack/.test(error.message))
      return false;
    throw error;
  }
};
