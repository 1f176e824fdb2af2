/** On macOS, each fsync of Node.js empties the drive's cache. Linux makes the same calls, and strace shows them. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ServerProject } from '../../../release/servers/packed.ts';
import { requireProgram } from '../../support/requirements.ts';
import { runOk } from '../../support/sdk.ts';
import { TIMEOUT_MS } from './system.ts';

/** The calls of a first start in a host directory, and of the code that follows it. */
async function traceOf(code: string): Promise<string> {
  requireProgram('strace', 'strace');
  using project = new ServerProject();
  await project.install('postgres-18');
  const cwd = project.directory;
  mkdirSync(join(cwd, 'stored'));
  const script = `import { start } from '@backtab/postgres-18';
    const server = await start({ mounts: { '/data': { directory: 'stored' } }, timeoutMs: ${TIMEOUT_MS} });
    ${code}
    await server.stop();`;
  const calls = 'trace=/^(f(data)?sync|openat|write|mkdir.*|rename.*)$';
  const strace = ['-fy', '--seccomp-bpf', '-e', calls, '-o', 'trace'];
  await runOk('strace', [...strace, process.execPath, '-e', script], { cwd });
  return readFileSync(join(cwd, 'trace'), 'utf8');
}

test('recovery in a host directory syncs even the files that it does not change', async () => {
  const trace = await traceOf('await server.faults.crash();');
  assert.ok(/fsync\(.*stored\/data\/base\/1\/PG_VERSION>/.test(trace));
});

test('a first start in a host directory makes its files durable with few flushes', async (t) => {
  const trace = await traceOf('');
  const flushes = trace.match(/sync\(/g)?.length ?? 0;
  t.diagnostic(`${flushes} flushes`);
  assert.ok(flushes < 100);
  const [copying = '', running = ''] = trace.split(/rename\w*\(.*data\.new.*/);
  const created = copying.match(/data\.new\/.*O_CREAT.*/g) ?? [];
  assert.ok(created.length > 900);
  for (const call of created) assert.match(call, /O_SYNC/);
  // Only a flush after the last write covers all files.
  const last = copying.split(/write\(.*data\.new.*|data\.new.*O_CREAT/).at(-1) ?? '';
  const directories = copying.match(/(?<=mkdir.*)data\.new[^"]*?(?=\/?")/g) ?? [];
  assert.ok(directories.length > 20);
  for (const each of directories) assert.match(last, new RegExp(`fsync\\(.*${each}>`));
  assert.match(/sync\(.*/.exec(running)?.[0] ?? '', /\/stored>/);
});
