/** raftd's backups, and what it reports of its memory limit. */
/* oxlint-disable no-undef -- it uses the globals of the web platform */
import { network, spawn } from 'backtab';
import { fact, until } from './support/facts.mjs';

const program = 'build/wasm/raft-wasm/raftd.wasm';
const net = network();

/** `raftd backup` of 0.5.0 saved this after `SET greeting hello`. */
const saved = Uint8Array.fromBase64(
  'UkFGVEJLMQoCAAAAAAAAAAUAAAAAAAAAeK999aIBAADMe3zzAAAAAFoAAABii+RHAgcCAQGAgIAgz9v2q680JHJlbW92ZWQKMSBwZWVyPWE6NzAwMSBjbGllbnQ9YTo2Mzc5CgABuNT5r9zCn5fPAc/b9quvNAEBCGdyZWV0aW5nBQAFaGVsbG8AAAAAAKttv3I=',
);

const status = async (line, options) =>
  (await spawn({ program, args: line.split(' '), ...options }).exited).status;

const alone = (name) => `--id 1 --peers 1=${name}:7001 --data /raft`;

async function redis(name, line) {
  const { readable, writable } = await new net.TCPSocket(name, 6379).opened;
  await writable.getWriter().write(new TextEncoder().encode(`${line}\r\nQUIT\r\n`));
  return (await new Response(readable).text()).split('\r\n').slice(0, -2);
}

async function field(name, command, key) {
  const line = (await redis(name, command)).find((each) => each.startsWith(`${key}:`));
  return line?.slice(key.length + 1);
}

const nodes = [];
async function start(name, flags, options) {
  const node = spawn({ program, name, args: `${alone(name)} ${flags}`.split(' '), ...options });
  void node.stderr.pipeTo(new WritableStream());
  nodes.push(node);
  await net.waitForListener(name, 6379);
  await until(async () => (await redis(name, 'DBSIZE'))[0].startsWith(':'));
}

await start('a', '--max-memory 64mb');
await redis('a', 'SET greeting hello');
await until(async () => (await field('a', 'INFO', 'raft_maxmemory')) !== '0');
for (const key of ['maxmemory', 'raft_maxmemory', 'evicted_clients'])
  fact(`raftd INFO ${key}`, await field('a', 'INFO', key));
for (const key of ['used_memory', 'used_memory_dataset', 'mem_clients_normal'])
  fact(`raftd INFO ${key} is a number`, /^\d+$/.test(await field('a', 'INFO', key)));

const disk = 'backups';
fact('exit status of raftd backup', await status('backup a:6379 /raftd.backup', { disk }));
fact('exit status of raftd backup without a node', await status('backup a:1 /other', { disk }));
fact('exit status of raftd backup without a file', await status('backup a:6379'));

await start('b', '--restore /raftd.backup', { disk });
fact('a key from a new backup', await redis('b', 'GET greeting'));
fact(
  'default of raftd: the name of a restored cluster',
  (await field('b', 'RAFT.INFO', 'cluster')).replace(/[\da-f]{8}$/, 'SUFFIX'),
);

await start('c', '--restore /saved', { files: { '/saved': saved } });
fact('a key from a backup of 0.5.0', await redis('c', 'GET greeting'));
fact(
  'exit status of raftd for a damaged backup',
  await status(`${alone('localhost')} --restore /cut`, { files: { '/cut': saved.slice(0, -1) } }),
);

for (const node of nodes) node.kill();
await net.leave();
