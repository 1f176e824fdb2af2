/** Sockets and name lookup where Linux cannot be the reference: own files in /etc, other hosts, sizes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFailureFile, simulation } from '../../shim/src/sim/index.ts';
import { hasFailed } from '../../shim/src/sim/result.ts';
import {
  build,
  drivers,
  programs,
  root,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

test("names come from the disk's /etc/hosts, and then from the host", async (t) => {
  const { stdout } = await runProgram(await build(t, 'hosts_file.c'));
  assert.deepEqual(stdout.split('\n'), [
    'DB: db.example 10.2.2.2/4242 fd00::2/4242',
    'db: db.example ::ffff:10.2.2.2/4242 fd00::2/4242',
    'four: four ::ffff:10.3.3.3/4242',
    'four: Name has no usable address',
    'old: Name does not resolve',
    '\ufffd: Name does not resolve',
    'localhost: localhost 127.0.0.1/4242 ::1/4242',
    'db.example',
    '10.9.9.9',
    '',
  ]);
});

test('DNS queries find nodes, except under the rules of earlier failure files', async (t) => {
  const program = readFileSync(await build(t, 'own_resolver.c'));
  const nodes = [{ name: 'db', program, args: ['DB.', 'absent'] }];
  const sim = await simulation({ nodes, faults: [] });
  const first = await sim.run(1);
  assert(hasFailed(first));
  const file = await sim.failureFile(first);
  const replay = async (text: string) =>
    (await simulation(await readFailureFile(text).options())).run(1);
  assert.equal((await replay(file)).hash, first.hash);
  assert.match(JSON.stringify(first), /DB\.: 10\.0\.0\.1.*absent: Host not found/);
  const earlier = await replay(file.replace(/"version": \d+/, '"version": 3'));
  assert.match(JSON.stringify(earlier), /DB\.: Try again/);
});

test('a TCP program runs in another host, and links no other sockets and no files', async (t) => {
  const program = join(temporaryDirectory(t), 'tcp.wasm');
  await runOk(drivers.cc, ['-O1', join(programs, 'tcp_alone.c'), '-o', program]);
  const bytes = readFileSync(program);
  assert.ok(bytes.includes('TcpSocket::'));
  for (const name of ['UdpSocket::', 'UnixSocket::', 'NetlinkSocket::', 'wasi:filesystem']) {
    assert.ok(!bytes.includes(name), name);
  }
  const jco = join(root, 'node_modules/.bin/jco');
  assert.equal((await runOk(process.execPath, [jco, 'run', program])).stdout, 'poll\nedge\n0\n');
});
