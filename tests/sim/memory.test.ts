/** A search needs at most four times the memory of one run, and 200 MiB, for each job. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { scratch } from '../../cli/tests/built-tool.ts';
import { root } from '../support/tool.ts';
import { buildRace } from './races/build.ts';

const HEAP_MIB = 48;
const BOUND_MIB = 4 * HEAP_MIB + 200;

const program = join(scratch, 'heap.wasm');
writeFileSync(program, await buildRace('heap.c', '-O1 -g'));

/** Runs Node.js after some code, and returns its output and its peak in MiB. */
function measure(args: string[], first = '') {
  const code = `${first}; process.on('exit', () => console.error('peak', process.resourceUsage().maxRSS));`;
  const preload = `data:text/javascript,${encodeURIComponent(code)}`;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', preload, ...args], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stdout + stderr);
  const peaks = stderr.match(/(?<=^peak )\d+/gm) ?? assert.fail(stderr);
  const peak = Math.max(...peaks.map(Number)) / 1024;
  assert(peak > HEAP_MIB, `the peak of ${peak} MiB is not that of the search`);
  return { text: stdout + stderr, peak };
}

const command = [join(root, 'backtab'), 'sim', program, String(HEAP_MIB), '--faults=kill,power'];
const library = (code: string): string[] => [
  '--input-type=module',
  '-e',
  `import { simulation } from ${JSON.stringify(join(root, 'shim/dist/sim.js'))};
   const nodes = [{ name: 'n', program: ${JSON.stringify(program)}, args: ['${HEAP_MIB}'] }];
   ${code}`,
];

for (const jobs of [1, 2]) {
  test(`the command with ${jobs} jobs`, () => {
    const { peak } = measure([...command, `--jobs=${jobs}`, `--seeds=${8 * jobs}`]);
    assert(peak < jobs * BOUND_MIB, `${peak} MiB`);
  });
}

test('the API, and a replay with many restarts whose stacks are reported', () => {
  const { peak, text } = measure(
    library(`
      const sim = await simulation({ nodes, faults: ['kill'] });
      await sim.check({ seeds: 6 });
      const kill = (_, i) => ({ node: 'n', kind: 'kill', event: 'write', index: 1 + i });
      const { faults } = await sim.run(1, { faults: Array.from({ length: 14 }, kill) });
      console.log(faults.filter(({ detail }) => /heap.c:/.test(detail)).length, 'stacks');`),
  );
  assert.match(text, /^14 stacks/);
  assert(peak < BOUND_MIB, `${peak} MiB`);
});

test('the default number of jobs fits the limit of a cgroup', () => {
  const limitedTo = (mib: number): string => `process.constrainedMemory = () => ${mib} * 2 ** 20`;
  const threadsWith = (mib: number): number =>
    Number(/on (\d+) thread/.exec(measure([...command, '--seeds=2'], limitedTo(mib)).text)?.[1]);
  assert.equal(threadsWith(700), 1);
  assert.equal(threadsWith(3000), Math.min(2, availableParallelism()));

  const workload = join(scratch, 'workload.mjs');
  writeFileSync(workload, `console.log('imported'); export default (world) => world.sleep(100);`);
  const search = library(`
    await (await simulation({ nodes, workload: ${JSON.stringify(workload)} })).search({ seeds: 2 });`);
  assert.equal(measure(search, limitedTo(500)).text.match(/imported/g)?.length, 1);
});
