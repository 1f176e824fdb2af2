/**
 * A network whose links can be cut: each node has a network namespace of its own, and a bridge joins
 * them. A cut way loses all packets, and neither end is told.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { requireNamespaces, requireProgram } from '../../tests/support/requirements.ts';
import { Disconnected, RedisClient } from './redis-client.ts';

const run = promisify(execFile);

/**
 * Makes the bridge and, for each node, a namespace that is held by a file. Nodes get no IPv6 address: it
 * would appear seconds later, and Chromium aborts its requests whenever an address changes.
 */
const setUp = `
set -e
directory=$1 count=$2
ip link add hub type bridge
ip address add 10.0.0.100/24 dev hub
ip link set hub up
for i in $(seq $count); do
  touch $directory/$i
  unshare --net=$directory/$i true
  ip link add port$i type veth peer name eth0 address 02:00:00:00:00:0$i netns $directory/$i
  ip link set port$i master hub up
  nsenter --net=$directory/$i sh -c "ip link set lo up
    ip link set eth0 addrgenmode none
    ip address add 10.0.0.$i/24 dev eth0 && ip link set eth0 up"
done
shift 2
exec "$@"`;

/** @throws Error unless this machine lets users make networks, and has the programs for it */
export function requirePrivateNetwork(): void {
  requireProgram('ip', 'iproute2');
  const attempt = 'ip link add hub type bridge && ip link add port1 type veth peer name port2';
  requireNamespaces(['--mount', '--net'], attempt);
}

/** @throws Error unless this machine can also limit the rate of a link */
export function requireRateLimits(): void {
  // Debian has tc outside the PATH of ordinary users.
  process.env['PATH'] = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;
  requireProgram('tc', 'iproute2');
  requireNamespaces(['--net'], 'tc qdisc add dev lo root tbf rate 1mbit burst 8kb latency 100ms');
}

const clientPort = 6379;

/** One host for each node, at 10.0.0.ID. */
export class PrivateNetwork {
  /** Those between nodes, for clients and for HTTP: each host has all of them for itself. */
  readonly ports = [7000, clientPort, 8080];
  readonly #directory = mkdtempSync(join(tmpdir(), 'raftd-network-'));
  readonly #within: readonly string[];
  /** Holds the bridge, and lets clients in. */
  readonly #relay: ChildProcess;

  private constructor(count: number, within: readonly string[], ports: readonly number[]) {
    this.#within = within;
    const relay = [process.execPath, join(import.meta.dirname, 'relay.ts'), this.#directory];
    const hosts = Array.from({ length: count }, (_, i) => this.hostOf(i + 1));
    const endpoints = hosts.flatMap((host) => ports.map((port) => `${host}:${port}`));
    const words = ['unshare', '--net', 'sh', '-c', setUp, 'sh', this.#directory, String(count)];
    const [command = '', ...rest] = [...within, ...words, ...relay, ...endpoints];
    this.#relay = spawn(command, rest, { stdio: ['pipe', 'pipe', 'inherit'] });
  }

  /**
   * @param count - how many hosts; up to 9
   * @param within - what comes before a command that is to run where namespaces can be made
   * @param ports - those of each host that clients can connect to
   */
  static async make(
    count: number,
    within: readonly string[],
    ports: readonly number[] = [clientPort],
  ): Promise<PrivateNetwork> {
    const network = new PrivateNetwork(count, within, ports);
    const { stdout } = network.#relay;
    if (stdout === null) throw new Error('a program with a pipe has one');
    await Promise.race([once(stdout, 'data'), once(network.#relay, 'exit')]);
    if (network.#relay.exitCode !== null) throw new Error('the network could not be made');
    return network;
  }

  hostOf(id: number): string {
    return `10.0.0.${id}`;
  }

  /** What comes before a command that is to run on a node's host, within what `make` was told. */
  launcher(id: number): readonly string[] {
    return ['nsenter', `--net=${join(this.#directory, String(id))}`, '--'];
  }

  /** Connects to a node as a client, whatever is cut; fails with {@link Disconnected}. */
  connect(id: number, port = clientPort): Promise<RedisClient> {
    return new Promise((resolve, reject) => {
      const socket: Socket = connect(join(this.#directory, `${this.hostOf(id)}:${port}.sock`));
      socket.once('close', () => reject(new Disconnected()));
      socket.on('error', () => undefined);
      // The relay says one byte when it has reached the node.
      socket.once('readable', () => {
        if (socket.read(1) !== null) resolve(new RedisClient(socket));
      });
    });
  }

  /** Loses from now on all that one node sends to another. */
  async cut(from: number, to: number): Promise<void> {
    await this.#sendTo(from, to, '02:00:00:00:00:ff');
  }

  /** Ends a cut. */
  async mend(from: number, to: number): Promise<void> {
    await this.#sendTo(from, to, `02:00:00:00:00:0${to}`);
  }

  /** Limits the rate of all that a node sends, to peers and clients together. */
  async limitUplink(id: number, kbitPerSecond: number): Promise<void> {
    const filter = ['tbf', 'rate', `${kbitPerSecond}kbit`, 'burst', '8kb', 'latency', '200ms'];
    await this.#runOn(id, ['tc', 'qdisc', 'replace', 'dev', 'eth0', 'root', ...filter]);
  }

  /** Says which network card is meant by a node's address; nobody has a wrong one. */
  async #sendTo(from: number, to: number, card: string): Promise<void> {
    const entry = [this.hostOf(to), 'lladdr', card, 'dev', 'eth0', 'nud', 'permanent'];
    await this.#runOn(from, ['ip', 'neighbour', 'replace', ...entry]);
  }

  async #runOn(id: number, words: readonly string[]): Promise<void> {
    const [command = '', ...rest] = [...this.#within, ...this.launcher(id), ...words];
    await run(command, rest);
  }

  end(): void {
    this.#relay.kill('SIGKILL');
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
