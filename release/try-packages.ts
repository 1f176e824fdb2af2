/**
 * `node release/try-packages.ts DIRECTORY` installs the tarballs of backtab, the SDK and Redis in a new
 * project, and uses the tool and the server. It runs on any system without the checkout, so it imports
 * only Node's modules.
 */
import assert from 'node:assert/strict';
import { execSync, spawnSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Increments a stored counter over TCP, and then stops the server or dies. */
const CLIENT = String.raw`
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect } from 'node:net';
import { start } from '@backtab/redis';

const redis = await start({ disk: 'counter' });
const { hostname, port } = new URL(redis.url);
const socket = connect(Number(port), hostname);
socket.write('INCR runs\r\n');
writeSync(1, (await once(socket, 'data'))[0]);
if (process.argv[2] === 'kill') process.kill(process.pid, 'SIGKILL');
socket.destroy();
await redis.stop();
`;

const directory = process.argv[2] ?? 'build/dist';
const tarballs = ['backtab', 'backtab-sdk', 'backtab-redis'].map((name) => {
  const [file, other] = globSync(`${name}-[0-9]*.tgz`, { cwd: directory });
  if (file !== undefined && other === undefined) return file;
  throw new Error(`${directory} needs one tarball of ${name}; run "make dist SERVERS=redis"`);
});

// Many users' paths have a space.
const cwd = mkdtempSync(join(tmpdir(), 'backtab project-'));
const options = {
  cwd,
  encoding: 'utf8',
  env: { ...process.env, BACKTAB_DISKS: join(cwd, 'disks') },
} as const;
// A shell runs it, since on Windows `npm` is a batch file.
const npm = (words: string): string => execSync(`npm --offline ${words}`, options).trim();
const client = (end: string) => spawnSync(process.execPath, ['client.mjs', end], options);
try {
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, 'client.mjs'), CLIENT);
  for (const file of tarballs) copyFileSync(join(directory, file), join(cwd, file));
  npm(`install --engine-strict --no-audit ${tarballs.map((file) => `./${file}`).join(' ')}`);
  assert.equal(`backtab-${npm('exec --no -- backtab --version')}.tgz`, tarballs[0]);

  const killed = client('kill');
  assert.equal(killed.stdout, ':1\r\n', killed.stderr);
  const stopped = client('stop');
  assert.deepEqual([stopped.stdout, stopped.status], [':2\r\n', 0], stopped.stderr);

  writeFileSync(
    join(cwd, 'stack.json'),
    JSON.stringify({ nodes: [{ name: 'cache', server: 'redis' }] }),
  );
  npm('exec --no -- backtab bundle stack.json site');
  for (const file of ['index.html', 'licenses/musl.txt', 'licenses/redis/LICENSE'])
    assert.equal(globSync(`site/${file}`, { cwd }).length, 1, file);
  console.log(`The packages work on ${process.platform} with Node.js ${process.version}.`);
} finally {
  rmSync(cwd, { recursive: true, maxRetries: 10 });
}
