/** jemalloc for Debian's crates, which link the system's library. The published ones bring their own. */
import * as fs from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { openStore } from '../store.ts';
import { runTool } from '../toolchain/apt.ts';
import { fetchInto, testedFiles } from '../toolchain/debian.ts';
import { TARGET, type Compilers } from './compiler.ts';

const source = { name: 'jemalloc', release: 'trixie' };

/** Like Debian's, it has statistics and profiling, and replaces malloc. */
const options = [
  ...[`--host=${TARGET}`, '--enable-prof', '--disable-cxx', 'EXTRA_CFLAGS=-g0 -O2'],
  // The user's are for this machine.
  ...['AR=', 'NM=', 'CFLAGS=', 'CPPFLAGS=', 'LDFLAGS='],
];

/** Builds it with the tools that cargo's environment names for build scripts. @returns the library's folder */
export function systemJemalloc({ toolchain }: Compilers): Promise<string> {
  const versions = digestOfPath(join(toolchain, 'versions'));
  const key = digest(versions, JSON.stringify(testedFiles(source)), ...options);
  return openStore().entry('rust', `jemalloc-${key}`, async (draft) => {
    console.error("backtab: building jemalloc from Debian's source, once");
    const tree = join(draft, 'source');
    await fetchInto(source, tree);
    const compiler = process.env[`CC_${TARGET.replaceAll('-', '_')}`] ?? '';
    await runTool('sh', ['configure', ...options, `CC=${compiler}`], tree);
    await runTool('make', ['-s', `-j${availableParallelism()}`, 'lib/libjemalloc.a'], tree);
    fs.renameSync(join(tree, 'lib/libjemalloc.a'), join(draft, 'libjemalloc.a'));
    fs.rmSync(tree, { recursive: true });
  });
}
