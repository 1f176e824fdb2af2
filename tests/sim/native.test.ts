/** `--crashes`, against the same program on Linux. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeCrashes } from '../../cli/src/sim/crash-files.ts';
import { scratch, start } from '../../cli/tests/built-tool.ts';
import { simulation } from '../../shim/src/sim/index.ts';
import { buildRace } from './races/build.ts';

const program = await buildRace('file-calls.c', '-O0');
const native = join(scratch, 'native');
execFileSync('cc', ['-pthread', join(import.meta.dirname, 'races/file-calls.c'), '-o', native]);

const events = 'write create truncation sync rename link unlink symlink mkdir rmdir output';

test('kill.sh leaves the files and the output of the simulated kill, at every call', async () => {
  const sim = await simulation({ nodes: [{ name: 'n', program }], faults: ['kill'] });
  for (const event of events.split(' ')) {
    for (let index = 1; ; index++) {
      let printed = '';
      const run = await sim.run(1, {
        faults: [{ node: 'n', kind: 'kill', event, index }],
        isQuick: true,
        onevent({ type, bytes }) {
          if (type === 'stderr') printed += new TextDecoder().decode(bytes);
        },
      });
      if (run.faults.length === 0 && index > 1) break;
      const directory = join(scratch, `${event}-${index}`);
      const [line = ''] = await writeCrashes(sim, run, directory);
      const options = { cwd: join(directory, '1/before'), encoding: 'utf8' } as const;
      const { status, stderr } = spawnSync('sh', ['../kill.sh', native], options);
      assert.equal(status, 0, `${line}\n${stderr}`);
      assert.deepEqual(stderr.match(/^round.*\n/gm), printed.match(/^round.*\n/gm), line);
      assert.equal(spawnSync('diff', ['-r', 'd', '../after/d'], options).status, 0, line);
      // The program does nothing at its second start.
      if (index === 1) assert.equal(spawnSync('sh', ['../kill.sh', native], options).status, 1);
    }
  }
});

test('a power loss of a node that is down has the files that it restarts with', async () => {
  const sim = await simulation({
    nodes: [{ name: 'n', program }],
    faults: [],
    async workload(world) {
      await new Promise((resolve) => world.onOutput(resolve));
      world.faults.kill('n');
      world.faults.powerOff('n');
    },
  });
  const directory = join(scratch, 'power');
  const lines = await writeCrashes(sim, await sim.run(1), directory);
  assert.match(lines.join('\n'), /1: n was killed .*\n.*2: n lost power at [^\n]*$/);
  assert.deepEqual(readdirSync(join(directory, '2')), ['after']);
  assert.equal(readFileSync(join(directory, '2/after/d/file'), 'utf8'), 'data'.padEnd(20, '\0'));
  assert.equal(statSync(join(directory, '2/after/d')).mode & 0o777, 0o700);
});

test('the command writes crashes only to a new or empty directory', async () => {
  const [path, directory] = [join(scratch, 'n.wasm'), join(scratch, 'command')];
  writeFileSync(path, program);
  const args = ['sim', path, '--seed=1', '--faults=kill', '--crashes', directory];
  assert.match((await start(args).result).out, /command\/1: n was killed at /);
  assert.match((await start(args).result).err, /expected a new or empty directory/);
});
