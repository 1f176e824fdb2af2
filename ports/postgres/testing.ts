/** The nodes of this folder's cluster files, and native clients for them. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { root, Running, type Finished, type Tool } from '../../tests/e2e/support/tool.ts';
import { firstAnswer } from '../testing.ts';
import { serverProgram } from './native.ts';

interface WrittenNode {
  name: string;
  program: string;
  env?: Record<string, string>;
  disk?: string;
  tmp?: string[];
  dir: string[];
  file: string[];
}

/** The arguments of `backtab run` for a node of a cluster file, up to its program, a shell. */
export function nodeFlags(file: string, name: string): string[] {
  const here = (path: string): string => resolve(import.meta.dirname, path);
  // cast: `up` checks these files in another test.
  const cluster = JSON.parse(readFileSync(here(file), 'utf8')) as { nodes: WrittenNode[] };
  const node = cluster.nodes.find((each) => each.name === name);
  if (node === undefined) throw new Error(`${file} has no node ${name}`);
  const copies = (flag: string, pairs: string[]): string[] =>
    pairs.map((pair) => `${flag}=${pair.replace(/(?<==).*/, here)}`);
  return [
    '--network=postgresql',
    ...(node.disk === undefined ? [] : [`--name=${name}`, `--disk=${node.disk}`]),
    ...Object.entries(node.env ?? {}).map(([key, value]) => `--env=${key}=${value}`),
    ...(node.tmp ?? []).map((path) => `--tmp=${path}`),
    ...copies('--dir', node.dir),
    ...copies('--file', node.file),
    here(node.program),
  ];
}

/** The folder with the files of Debian 12's client package, which matches the server's version. */
export function clientPackage(): string {
  const folder = join(root, 'build/sources/postgresql-client-15');
  execFileSync(join(root, 'sdk/fetch-debian-source.sh'), [
    '--binary',
    'postgresql-client-15',
    folder,
  ]);
  return join(folder, 'usr/lib/postgresql/15');
}

/** Returns the output of a program that has to succeed. */
export async function outputOf(finished: Promise<Finished>): Promise<string> {
  const { status, stdout, stderr } = await finished;
  if (status !== 0) throw new Error(`ended with ${status}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** Native psql and pgbench, for the server at a port of this machine. */
export class Clients {
  readonly #psql = join(clientPackage(), 'bin/psql');
  readonly #address: string;

  constructor(port: number, login = 'user=postgres') {
    this.#address = `host=127.0.0.1 port=${port} ${login} dbname=postgres`;
  }

  /** Starts psql. Without `input`, its standard input stays open. */
  psql(input?: string, ...options: string[]): Running {
    return new Running(this.#psql, ['-XqAt', ...options, this.#address], input);
  }

  /** Runs statements in a new session, and returns their rows. */
  query(sql: string): Promise<string> {
    return outputOf(this.psql(sql, '--set=ON_ERROR_STOP=1').finished);
  }

  pgbench(...options: string[]): Running {
    return new Running(serverProgram('pgbench'), [...options, this.#address], '');
  }

  /** Waits until the server accepts connections. @throws Error if its node ends before that */
  async ready(node: Running): Promise<void> {
    const hasEnded = (): boolean => node.child.exitCode !== null;
    await firstAnswer(async () => (hasEnded() ? '' : this.query('')));
    if (hasEnded()) throw new Error(`the server has ended: ${node.stdout}${node.stderr}`);
  }
}

/** How {@link startServer} differs from the cluster file. */
export interface ServerOptions {
  readonly replica?: boolean;
  /** For `backtab run`. */
  readonly flags?: readonly string[];
  /** For `postgres`. */
  readonly args?: readonly string[];
}

/** Starts the server in a tab, and waits until it accepts connections at a port of this machine. */
export async function startServer(
  tool: Tool,
  port: number,
  { replica = false, flags = [], args = [] }: ServerOptions = {},
): Promise<Running> {
  const node = replica ? nodeFlags('replica.json', 'replica') : nodeFlags('cluster.json', 'server');
  const server = tool.start(
    [`--publish=${port}:5432`, ...flags, ...node, '/usr/start.sh', ...args],
    '',
  );
  await new Clients(port).ready(server);
  return server;
}

/** Runs a shell command in a new tab that has psql and pgbench, and returns its output. */
export function runInClientTab(tool: Tool, command: string, input = ''): Promise<string> {
  return outputOf(tool.run([...nodeFlags('cluster.json', 'psql'), '-c', command], input));
}
