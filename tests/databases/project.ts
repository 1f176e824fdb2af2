/** Projects that have the packed packages, as a user's has. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { root, runOk } from '../../sdk/tests/support.ts';
import { stageCode } from '../../release/servers/stage.ts';
import { gallery, installTools, ports } from '../../builder/gallery.ts';
import type { Project } from '../package/project.ts';
import { requireNamespaces } from '../support/requirements.ts';
import { isLong } from '../support/settings.ts';

// The build of the release takes 12 minutes of CPU time.
const postgres = isLong() ? 'postgres-18' : join(import.meta.dirname, 'postgres-18');
const servers = [postgres, 'redis'].map((name) => ports.recipes.get(name));

// Not in a hook: on a busy machine, the build takes longer than the limit for a test that hangs.
await installTools(servers);
await ports.copyPrograms(servers, gallery);

/** Packs backtab, PostgreSQL 18 and Redis into a project's directory, and resolves to their files by name. */
export async function packServers(project: Project): Promise<Record<string, string>> {
  const files: Record<string, string> = { backtab: await project.pack('.') };
  for (const server of servers) {
    // Without the notices and the types, which take long and do not run.
    const directory = join(project.directory, 'staged', server.name);
    await stageCode(server, directory);
    files[`@backtab/${server.name}`] = await project.pack(relative(root, directory));
  }
  return files;
}

export function write(directory: string, file: string, text: string): void {
  mkdirSync(dirname(join(directory, file)), { recursive: true });
  writeFileSync(join(directory, file), text);
}

/** Runs shell commands where only loopback can be reached. Resolves to all that they print. */
export async function runOffline(cwd: string, commands: string): Promise<string> {
  requireNamespaces(['--net', '--pid', '--fork', '--mount-proc']);
  // Debian's Python has Django, and may not be the first in PATH.
  const PATH = [dirname(process.execPath), '/usr/bin', process.env['PATH']].join(':');
  // With NODE_TEST_CONTEXT, node:test would take itself for a file of this run.
  const env = { PATH, NO_COLOR: '1', FORCE_COLOR: undefined, NODE_TEST_CONTEXT: undefined };
  const args = [cwd, 'bash', '-ec', `exec 2>&1; ${commands}`];
  return (await runOk(join(root, 'tests/docs/machine.sh'), args, { cwd, env })).stdout;
}
