/** The stores that are measured on this machine, each with its files in a directory of its own. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../../raft-wasm/testing/cluster.ts';
import { freePorts } from '../../shim/src/net/testing/ports.ts';
import { until } from '../../tests/support/until.ts';
import { root } from '../../tests/support/tool.ts';
import { output } from '../support/report.ts';
import { etcdStatus, findEtcd, readEtcdSnapshot } from './etcd.ts';
import { argumentsFor, type Load, type Protocol } from './load.ts';

/** A store that runs until `stop`. */
export interface Store {
  readonly protocol: Protocol;
  /** Where the node listens that leads the others, if there are any. */
  readonly port: number;
  stop(): Promise<void>;
}

/** A node of a replicated store. */
export interface Member {
  /** The port for clients. */
  readonly port: number;
  /** Resolves to undefined if the node does not answer. `applied` is an index of the log. */
  status(): Promise<{ readonly leads: boolean; readonly applied: number } | undefined>;
  /** Resolves when the node has made a copy of its whole state. */
  snapshot(): Promise<void>;
  kill(): Promise<unknown>;
  /** Starts the node again, on its files. */
  start(): void;
}

export interface Replicated extends Store {
  readonly members: readonly Member[];
}

export const host = '127.0.0.1';
export const loadGenerator = join(root, 'build/native/bench/cluster/bench-cluster-load');
const ids = [1, 2, 3];

/** All are on the disk of this checkout: what is temporary may be in memory. */
function newDirectory(): string {
  mkdirSync(output, { recursive: true });
  return mkdtempSync(join(output, 'cluster-'));
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
}

/** The member that leads, once there is one. */
export function leaderOf(members: readonly Member[]): Promise<Member> {
  return until('a member leads', async () => {
    for (const member of members) if ((await member.status())?.leads === true) return member;
    return undefined;
  });
}

/** Three nodes of raftd with its defaults. */
export async function startRaftd(): Promise<Replicated & { readonly cluster: Cluster }> {
  const directory = newDirectory();
  for (const id of ids) mkdirSync(join(directory, String(id)));
  const standard = ['--tick-ms', '100', '--log-level', 'warning'];
  const cluster = await Cluster.start(ids.length, standard, { directory, launcher: [] });
  const members = cluster.nodes.map((node): Member => ({
    port: node.clientPort,
    status: () => node.info(),
    async snapshot() {
      const reply = await node.ask('RAFT.SNAPSHOT');
      if (reply !== 'OK') throw new Error(`RAFT.SNAPSHOT was answered ${String(reply)}`);
    },
    kill: () => node.signal('SIGKILL'),
    start: () => cluster.restart(node),
  }));
  const stop = async (): Promise<void> => {
    await cluster.close();
    rmSync(directory, { recursive: true });
  };
  return { protocol: 'redis', port: (await leaderOf(members)).port, members, cluster, stop };
}

/** Three members of etcd, with its defaults except for these options. */
export async function startEtcd(options: Record<string, string> = {}): Promise<Replicated> {
  const program = findEtcd();
  const directory = newDirectory();
  const ports = await freePorts(2 * ids.length);
  const addresses = ids.map((id, i) => ({
    name: `member${id}`,
    port: ports[2 * i] ?? 0,
    peer: `http://${host}:${ports[2 * i + 1]}`,
  }));
  const members = addresses.map(({ name, port, peer }): Member => {
    const url = `http://${host}:${port}`;
    const args = Object.entries({
      name,
      'data-dir': join(directory, name),
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': addresses.map((each) => `${each.name}=${each.peer}`).join(),
      ...options,
    }).flatMap(([option, value]) => [`--${option}`, value]);
    const launch = (): ChildProcess => spawn(program, args, { stdio: 'ignore' });
    let child = launch();
    return {
      port,
      status: () => etcdStatus(url),
      snapshot: () => readEtcdSnapshot(url),
      kill: () => kill(child),
      start: () => void (child = launch()),
    };
  });
  const stop = async (): Promise<void> => {
    for (const member of members) await member.kill();
    rmSync(directory, { recursive: true });
  };
  return { protocol: 'etcd', port: (await leaderOf(members)).port, members, stop };
}

/**
 * One `redis-server` that syncs each write. Debian's program is in the package of the tools, where it
 * has another name.
 */
export async function startRedis(): Promise<Store> {
  const directory = newDirectory();
  const [port = 0] = await freePorts(1);
  const settings = {
    port: String(port),
    bind: host,
    dir: directory,
    save: '',
    appendonly: 'yes',
    appendfsync: 'always',
  };
  const child = spawn(
    'redis-check-rdb',
    Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]),
    { argv0: 'redis-server', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  let said = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (said += text));
  await until('redis-server is ready', () => said.includes('Ready to accept connections'));
  const stop = async (): Promise<void> => {
    await kill(child);
    rmSync(directory, { recursive: true });
  };
  return { protocol: 'redis', port, stop };
}

/** Runs the load generator on this machine, and returns what it printed. */
export function runLoad({ protocol, port }: Store, load: Load): string {
  const args = argumentsFor(protocol, host, port, load);
  return execFileSync(loadGenerator, args, { encoding: 'utf8' });
}
