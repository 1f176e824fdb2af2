/** `raftd backup` and `--restore`, with real processes. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { root, Running, type Finished } from '../../tests/support/tool.ts';
import { until } from '../../tests/support/until.ts';
import { Cluster, type Node } from '../testing/cluster.ts';

const program = join(root, 'build/native/raft-wasm/raftd');
const raftd = (...args: string[]): Running => new Running(program, args, '');
const backup = (port: number, ...args: string[]): Promise<Finished> =>
  raftd('backup', `127.0.0.1:${port}`, ...args).finished;

function scratch(context: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'raftd-backup-'));
  context.after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

async function start(context: TestContext, size: number, ...args: string[]): Promise<Cluster> {
  const cluster = await Cluster.start(size, args);
  context.after(async () => {
    await cluster.close();
    if (context.passed) return;
    for (const node of cluster.nodes) context.diagnostic(`node ${node.id}:\n${node.log}`);
  });
  return cluster;
}

/** The leader of three nodes, and its followers. */
async function roles(cluster: Cluster): Promise<[Node, Node, Node]> {
  const leader = await cluster.leader();
  const [first, second] = cluster.nodes.filter((node) => node !== leader);
  assert.ok(first && second);
  return [leader, first, second];
}

/** Listens on a free port until the test ends. */
async function serve(context: TestContext, accept: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => accept(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

const contents = (directory: string): [string, Buffer][] =>
  readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]);

const logs = (node: Node, pattern: RegExp): Promise<RegExpExecArray> =>
  until(`node ${node.id} logs ${String(pattern)}`, () => pattern.exec(node.log) ?? undefined);

test('a backup from a lagging follower has every earlier write, while writers go on', async (context) => {
  const cluster = await start(context, 3, '--snapshot-bytes', '100kb', '--redirect');
  const directory = scratch(context);
  const [leader, lagging] = await roles(cluster);
  await lagging.signal('SIGSTOP');
  // Follows the leader, which may change on a busy machine.
  const write = (...command: string[]): Promise<unknown> =>
    until(`a node takes ${command[0]}`, async () => {
      for (const node of cluster.nodes.filter((each) => each !== lagging)) {
        const reply = await node.ask(...command);
        if (!(reply instanceof Error)) return reply;
      }
      return undefined;
    });
  for (let key = 0; key < 30; key++) await write('SET', `large${key}`, 'x'.repeat(100_000));
  let acknowledged = Number(await write('INCR', 'count'));
  const stop = new AbortController();
  const writer = (async () => {
    while (!stop.signal.aborted) acknowledged = Number(await write('INCR', 'count'));
  })();
  context.after(() => stop.abort());

  const before = acknowledged;
  const files = [join(directory, 'lagging'), join(directory, 'leader')] as const;
  const saving = [backup(lagging.clientPort, files[0]), backup(leader.clientPort, files[1])];
  // The command has begun, and the follower has yet to hear of any write.
  await until(() => readdirSync(directory).some((name) => name.startsWith('lagging')));
  await lagging.signal('SIGCONT');
  for (const { status, stdout, stderr } of await Promise.all(saving)) {
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^raftd: saved .* acknowledged before \d{4}-.* UTC\n$/);
  }
  stop.abort();
  await writer;

  assert.deepEqual(readdirSync(directory), ['lagging', 'leader']);
  for (const file of files) {
    assert.equal(statSync(file).mode & 0o777, 0o600);
    const restored = await start(context, 1, '--restore', file, '--log-level', 'error');
    const node = await restored.leader();
    assert.ok(Number(await restored.ask(node, 'GET', 'count')) >= before);
    assert.equal(await restored.ask(node, 'DBSIZE'), 31);
    await logs(node, /writes that were acknowledged later may be missing/);
  }
});

test('without a majority a backup fails, and the third disk starts a new cluster', async (context) => {
  const old = await start(context, 3, '--request-timeout-ms', '1000', '--check-quorum=no');
  const directory = scratch(context);
  const [survivor, ...lost] = await roles(old);
  const expiry = Date.now() + 3_600_000;
  await old.ask(survivor, 'SET', 'expiring', 'value', 'PXAT', expiry);
  await old.ask(survivor, 'RAFT.SNAPSHOT');
  await old.ask(survivor, 'SET', 'last', 'value');
  for (const node of lost) await node.signal('SIGKILL');

  const file = join(directory, 'backup');
  writeFileSync(file, 'an earlier backup');
  const failed = await backup(survivor.clientPort, file);
  assert.equal(failed.status, 1);
  assert.match(failed.stderr, /^raftd: the backup failed: .* majority.*--restore\n$/);
  const first = ['--id', '1', '--peers', '1=127.0.0.1:1', '--data', join(directory, 'new')];
  const refused = await raftd(...first, '--restore', survivor.directory).finished;
  assert.match(refused.stderr, /is in use by a running node/);
  assert.deepEqual(contents(directory), [['backup', Buffer.from('an earlier backup')]]);

  await survivor.signal('SIGKILL');
  const source = contents(survivor.directory);
  const cluster = await start(context, 3, '--restore', survivor.directory);
  for (const node of cluster.nodes) {
    assert.equal(await cluster.ask(node, 'GET', 'last'), 'value');
    assert.equal(await cluster.ask(node, 'PEXPIRETIME', 'expiring'), expiry);
    await logs(node, /writes that this node had not received are missing/);
  }
  assert.deepEqual(contents(survivor.directory), source);
});

test('a restored cluster keeps old nodes out, restarts and grows', async (context) => {
  const cluster = await start(context, 3);
  const directory = scratch(context);
  const file = join(directory, 'backup');
  const [old, first, second] = await roles(cluster);
  await cluster.ask(old, 'SET', 'key', 'saved');
  assert.equal((await backup(first.clientPort, file)).status, 0);
  await cluster.ask(old, 'SET', 'key', 'later');

  // The ids, the addresses and the name stay the same, and the old leader goes on running.
  const restart = async (...args: string[]): Promise<void> => {
    for (const node of [first, second]) await node.signal('SIGKILL');
    for (const node of [first, second]) {
      cluster.restart(node, ['--data', join(directory, String(node.id)), ...args]);
    }
  };
  await restart('--restore', file);
  assert.equal(await cluster.ask(first, 'GET', 'key'), 'saved');
  await logs(old, /different clusters/);
  await cluster.ask(second, 'SET', 'key', 'new');
  await restart('--restore', file);
  assert.equal(await cluster.ask(first, 'GET', 'key'), 'new');
  await logs(first, /nothing is restored/);
  await restart();
  assert.equal(await cluster.ask(first, 'GET', 'key'), 'new');

  const [, name = ''] = await logs(first, /needs --cluster (\S+)\n/);
  const joining = await cluster.join(4, first);
  await logs(joining, /different clusters/);
  await joining.signal('SIGKILL');
  cluster.restart(joining, ['--join', first.address, '--cluster', name]);
  assert.equal(await cluster.ask(joining, 'GET', 'key'), 'new');
});

test('a backup takes the password from where a node does', async (context) => {
  const directory = scratch(context);
  const [password, config, file] = ['password', 'conf', 'backup'].map((name) =>
    join(directory, name),
  ) as [string, string, string];
  writeFileSync(password, 'sesame\n');
  writeFileSync(config, `id = 1\npassword-file = ${password}\npeer-secret-file = /missing\n`);
  const cluster = await start(context, 1);
  const node = await cluster.leader();
  assert.equal((await backup(node.clientPort, file, '--password-file', password)).status, 0);
  await node.signal('SIGKILL');
  cluster.restart(node, ['--password-file', password]);
  await until(() => node.ask('PING'));

  const withVariable = (value: string): Promise<Finished> => {
    const command = [program, 'backup', `localhost:${node.clientPort}`, file];
    return new Running('env', [`RAFTD_PASSWORD=${value}`, ...command], '').finished;
  };
  assert.match((await backup(node.clientPort, file)).stderr, /needs a password/);
  assert.match((await withVariable('wrong')).stderr, /refused the password/);
  assert.equal((await withVariable('sesame')).status, 0);
  assert.equal((await backup(node.clientPort, file, '--password-file', password)).status, 0);
  assert.equal((await backup(node.clientPort, file, '--config', config)).status, 0);
});

test('a failed backup says why, and leaves the earlier file and no other', async (context) => {
  const cluster = await start(context, 1);
  const node = await cluster.leader();
  await cluster.ask(node, 'SET', 'key', 'x'.repeat(2_000_000));
  const directory = scratch(context);
  const file = join(directory, 'backup');
  writeFileSync(file, 'earlier');
  const fails = async (saving: Promise<Finished>, why: RegExp): Promise<void> => {
    const { status, stderr } = await saving;
    assert.match(stderr, why);
    assert.equal(status, 1);
    assert.deepEqual(contents(directory), [['backup', Buffer.from('earlier')]]);
  };
  /** A port that forwards to the node, and hands a piece in the middle of the value to `meddle`. */
  const relay = (meddle: (piece: Buffer, client: Socket) => void): Promise<number> =>
    serve(context, (client) => {
      const server = connect(node.clientPort, '127.0.0.1').on('error', () => undefined);
      client.pipe(server);
      let done = false;
      server.on('data', (piece: Buffer) => {
        const isMiddle = !done && server.bytesRead > 1_000_000 && piece.includes('xxxx');
        if (isMiddle) meddle(piece, client);
        done ||= isMiddle;
        client.write(piece);
      });
    });

  await fails(backup(await relay((_, client) => client.destroy()), file), /closed the connection/);
  const flipping = await relay((piece) => piece.write('y', piece.indexOf('xxxx')));
  await fails(backup(flipping, file), /damaged in transit/);
  const stalling = await relay((_, client) => {
    client.cork();
    interrupted.child.kill('SIGINT');
  });
  const interrupted = raftd('backup', `127.0.0.1:${stalling}`, file);
  await fails(interrupted.finished, /interrupted/);

  // The reply of 0.4.0.
  const unknown = '-ERR unknown command; the administration commands are RAFT.INFO, RAFT.ADD\r\n';
  const older = await serve(context, (socket) => socket.resume().end(unknown));
  await fails(backup(older, file), /runs an older release/);
  await fails(backup(node.peerPort, file), /client port/);
  await fails(backup(node.httpPort, file), /client port/);
  await fails(backup(node.clientPort, directory), /name a regular file/);
  const link = join(scratch(context), 'link');
  symlinkSync(file, link);
  await fails(backup(node.clientPort, link), /name a regular file/);
  const own = readdirSync(node.directory).filter((name) =>
    /^(state|(log|snapshot)-\w+)$/.test(name),
  );
  assert.ok(own.length >= 3, own.join(' '));
  for (const name of own) {
    await fails(backup(node.clientPort, join(node.directory, name)), /a node's own files/);
  }
  await fails(backup(node.clientPort, join(directory, 'missing/file')), /cannot create/);
  await node.signal('SIGKILL');
  await fails(backup(node.clientPort, file), /is not reachable/);
});

test('a backup under nohup survives a hangup', async (context) => {
  const node = await (await start(context, 1)).leader();
  const port = await serve(context, (client) => {
    saving.child.kill('SIGHUP');
    const server = connect(node.clientPort, '127.0.0.1').on('error', () => undefined);
    client.pipe(server).pipe(client);
  });
  const file = join(scratch(context), 'sauvegarde d’été');
  const saving = new Running('nohup', [program, 'backup', `127.0.0.1:${port}`, file], '');
  const { status, stderr } = await saving.finished;
  assert.equal(status, 0, stderr);
});

test('a link does not lead a restore into its source', async (context) => {
  const source = scratch(context);
  const link = join(scratch(context), 'link');
  mkdirSync(join(source, 'inner'));
  symlinkSync(join(source, 'inner'), link);
  const args = ['--id', '1', '--peers', '1=127.0.0.1:1', '--data', link, '--restore', source];
  assert.match((await raftd(...args).finished).stderr, /--data is inside the source/);
});
