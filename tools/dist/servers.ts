/** Builds the gallery's servers for their packages, which servers/build.ts writes. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { cache, root } from './files.ts';

/**
 * PostgreSQL, HAProxy and others record the paths of their compiler and build directory. So they are built
 * in a mount namespace in which the checkout is always here, and `build/gallery` is a directory of its own.
 */
const fixedRoot = '/tmp/backtab-release';

/** Runs in that namespace. Its arguments are the checkout, that directory, Node.js, and those of build.ts. */
const script = `
mount --rbind "$0" ${fixedRoot}
mount --bind "$1" ${fixedRoot}/build/gallery
cd ${fixedRoot}
node=$2 staging=$3
shift 3
make --no-print-directory -f examples/gallery/Makefile "$@"
"$node" servers/build.ts "$staging" "$@"`;

/** The names of all servers that can have a package. */
export function allServers(): string[] {
  const list = execFileSync(process.execPath, [join(root, 'servers/build.ts'), '--list']);
  return list.toString().trim().split('\n');
}

/** Makes a directory in `staging` for each server. */
export function stageServers(staging: string, names: readonly string[]): void {
  if (names.length === 0) return;
  const namespace = [
    '--mount',
    ...(process.getuid?.() === 0 ? [] : ['--map-current-user', '--keep-caps']),
  ];
  if (spawnSync('unshare', [...namespace, 'true']).status !== 0) {
    throw new Error(
      'the servers are built in a mount namespace, which this machine does not allow; run "make dist SERVERS=" for the other packages',
    );
  }
  const gallery = join(cache, 'gallery');
  for (const path of [fixedRoot, gallery, join(root, 'build/gallery')])
    mkdirSync(path, { recursive: true });
  const env = {
    ...process.env,
    BACKTAB_PREFIX: join(fixedRoot, relative(root, cache), 'gallery-prefix'),
    SOURCE_DATE_EPOCH: '1',
    // Redis records the commit of whichever repository it finds itself in.
    GIT_CEILING_DIRECTORIES: join(fixedRoot, 'build'),
  };
  const args = [root, gallery, process.execPath, staging, ...names];
  execFileSync('unshare', [...namespace, 'sh', '-ec', script, ...args], { env, stdio: 'inherit' });
}
