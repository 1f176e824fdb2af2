/** `node release/previous.ts` builds packages and a program of the previous release, once, into the store. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../builder/checkout.ts';
import { digest } from '../builder/digest.ts';
import { ToolError } from '../builder/errors.ts';
import { openStore } from '../builder/store.ts';

const COMMIT = 'c3fd997';

/** Runs in that commit's tree. These are the steps of its `make dist`, without the SDK, which takes long. */
const BUILD = `
make typescript
./backtab c++ -std=c++20 -O2 examples/hello/hello.cc -o "$OUT/hello.wasm"
node_modules/.bin/node --input-type=module -e "
  import { stageServers } from './servers/build.ts';
  import { pack } from './tools/dist/pack.ts';
  import { stageTool } from './tools/dist/tool.ts';
  import { installTools, ports } from './tools/gallery.ts';
  const [staged, servers] = [process.cwd() + '/build/staged/', [ports.recipes.get('redis')]];
  await installTools(servers);
  stageTool(staged + 'backtab');
  await stageServers(staged, servers);
  for (const name of ['backtab', 'redis']) pack(staged + name, process.env.OUT);"`;

const entry = ['previous-release', digest(COMMIT, BUILD)] as const;

function build(directory: string): void {
  const archive = spawnSync('git', ['archive', COMMIT], { cwd: root, maxBuffer: Infinity });
  if (archive.status !== 0)
    throw new ToolError(`this clone lacks the release ${COMMIT}; run git fetch --unshallow`);
  const cwd = mkdtempSync(join(tmpdir(), 'backtab-previous-'));
  try {
    execFileSync('tar', ['-x'], { cwd, input: archive.stdout });
    // It needs a toolchain of its own.
    const env = { ...process.env, OUT: directory, BACKTAB_TOOLCHAIN: '', MAKEFLAGS: '' };
    execFileSync('bash', ['-ec', BUILD], { cwd, env, stdio: 'inherit' });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** The directory with hello.wasm and the tarballs of `backtab` and Redis. */
export function previousRelease(): string {
  const directory = openStore().find(...entry);
  if (directory !== undefined) return directory;
  throw new ToolError(`the release ${COMMIT} is not built; run make previous-release`);
}

if (import.meta.main) await openStore().entry(...entry, build);
