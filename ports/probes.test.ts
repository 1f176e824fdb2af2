/** Every library, as a user adds and links it. */
import assert from 'node:assert/strict';
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { root, runOk, runProgram, temporaryDirectory } from '../sdk/tests/support.ts';
import { chosenPrograms } from './testing.ts';

const names = globSync(join(root, 'ports/*/probe.cc')).map((probe) => basename(dirname(probe)));

for (const name of chosenPrograms(...names)) {
  const probe = join(root, 'ports', name, 'probe.cc');
  test(`the port ${name} works`, async (t) => {
    const cwd = temporaryDirectory(t);
    const env = { BACKTAB_PREFIX: join(cwd, 'prefix') };
    const backtab = (...args: string[]) => runOk(join(root, 'backtab'), args, { cwd, env });
    await backtab('port', 'add', name);
    copyFileSync(probe, join(cwd, 'probe.cc'));
    const flags = /^\/\/ Flags:(.*)/.exec(readFileSync(probe, 'utf8'))?.[1] ?? '';
    writeFileSync(join(cwd, 'Makefile'), `all:\n\t$(CXX) probe.cc ${flags} -o probe.wasm\n`);
    await backtab('make');
    const { outcome, stderr } = await runProgram(join(cwd, 'probe.wasm'));
    assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stderr);
  });
}
