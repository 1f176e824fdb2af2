/** Projects that have the packed packages, as a user's has. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { root, runOk } from '../../sdk/tests/support.ts';
import { stageServers } from '../../servers/build.ts';
import { installTools, ports } from '../../tools/gallery.ts';
import type { Project } from '../package/project.ts';
import { requireNamespaces } from '../support/requirements.ts';
import { isLong } from '../support/settings.ts';

/** Packs backtab, PostgreSQL 18 and Redis into a project's directory, and resolves to their files by name. */
export async function packServers(project: Project): Promise<Record<string, string>> {
  const staged = join(project.directory, 'staged');
  // The build of the release takes 12 minutes of CPU time.
  const postgres = isLong() ? 'postgres-18' : join(import.meta.dirname, 'postgres-18');
  const servers = [postgres, 'redis'].map((name) => ports.recipes.get(name));
  await installTools(servers);
  await stageServers(staged, servers);
  const files: Record<string, string> = { backtab: await project.pack('.') };
  for (const { name } of servers)
    files[`@backtab/${name}`] = await project.pack(relative(root, join(staged, name)));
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
  const env = { PATH, NO_COLOR: '1', NODE_TEST_CONTEXT: undefined };
  const args = [cwd, 'bash', '-ec', `exec 2>&1; ${commands}`];
  return (await runOk(join(root, 'tests/docs/machine.sh'), args, { cwd, env })).stdout;
}
