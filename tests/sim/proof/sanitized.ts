/** Scenarios whose programs are built again with AddressSanitizer, which must find nothing. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { toolchain } from '../../../builder/checkout.ts';
import { PortCache } from '../../../builder/ports/cache.ts';
import { root, type Scenario } from './scenario.ts';

const FLAGS = '-O1 -gline-tables-only -fsanitize=address';

/** It has a `gallery` and a `wasm`, as `build` has. */
const directory = join(root, 'build/sim-proof/asan');

const names = ['lmdb', 'sqlite-wal-full', 'redis-persistent-primary', 'raftd'];

async function build({ ports = [], targets = [] }: Scenario): Promise<void> {
  const flags = { CFLAGS: FLAGS, CXXFLAGS: FLAGS, LDFLAGS: FLAGS };
  const cache = new PortCache(root, toolchain, { flags });
  await cache.copyPrograms(
    ports.map((name) => cache.recipes.get(name)),
    join(directory, 'gallery'),
  );
  if (targets.length === 0) return;
  const tree = join(directory, 'wasm');
  const env = { ...process.env, ...flags };
  const file = `-DCMAKE_TOOLCHAIN_FILE=${join(root, 'sdk/cmake/backtab.cmake')}`;
  execFileSync('cmake', ['-S', root, '-B', tree, file, '-DCMAKE_BUILD_TYPE=None'], { env });
  // make cannot see that the toolchain has changed.
  execFileSync('cmake', ['--build', tree, '--clean-first', '--target', ...targets]);
}

/** The variants `asan-NAME` of some of these scenarios. */
export function sanitized(scenarios: readonly Scenario[]): Scenario[] {
  return scenarios
    .filter(({ name }) => names.includes(name))
    .map((scenario) => ({
      name: `asan-${scenario.name}`,
      // Some prepare their files with the ordinary program.
      ports: scenario.ports ?? [],
      seeds: Math.min(scenario.seeds, 200),
      async options() {
        if (isMainThread) await build(scenario);
        const options = await scenario.options();
        const nodes = options.nodes.map(({ program, ...node }) => {
          if (typeof program !== 'string')
            throw new Error(`${scenario.name} has no program's path`);
          return { ...node, program: program.replace(join(root, 'build'), directory) };
        });
        return { ...options, nodes };
      },
    }));
}
