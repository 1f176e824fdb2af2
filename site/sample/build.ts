/** Compiles tickets.c, finds its bug, and writes the failure that Replay opens with: `node build.ts FILE`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';
import { simulation } from '../../shim/src/sim/index.ts';

function compile(): Uint8Array {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-sample-'));
  const output = join(directory, 'tickets.wasm');
  // A published site does not name the directory of the checkout.
  const args = [
    '-O1',
    '-gline-tables-only',
    '-fdebug-compilation-dir=.',
    `-ffile-prefix-map=${toolchain}/=`,
    'tickets.c',
    '-o',
    output,
  ];
  try {
    execFileSync(join(toolchain, 'bin/backtab-cc'), args, {
      cwd: import.meta.dirname,
      stdio: 'inherit',
    });
    return new Uint8Array(readFileSync(output));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const [file] = process.argv.slice(2);
if (file === undefined) throw new Error('name the failure file to write');
const program = compile();
const sim = await simulation({
  nodes: [
    { name: 'server', program, args: ['serve'] },
    { name: 'client', program, workload: true },
  ],
  faults: ['power'],
});
const { finding } = await sim.search({ seeds: 1000 });
if (finding?.shrunk.failure.kind !== 'assertion') {
  throw new Error('the simulator did not find the bug of site/sample/tickets.c');
}
writeFileSync(file, await sim.failureFile(finding.shrunk));
