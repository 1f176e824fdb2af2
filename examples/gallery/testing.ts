/** What the tests of the gallery's programs share. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { root, type Running, type Tool } from '../../tests/e2e/support/tool.ts';

/**
 * Builds a program of the gallery if it is not up to date.
 *
 * @throws Error when its source cannot be downloaded or compiled
 */
export function buildProgram(name: string): void {
  // Tests that run at the same time build it once.
  const makefile = 'examples/gallery/Makefile';
  const { error, status, stdout, stderr } = spawnSync(
    'flock',
    [makefile, 'make', '-f', makefile, name, 'QUICK=1'],
    {
      cwd: root,
      encoding: 'utf8',
    },
  );
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${name} could not be built:\n${stdout}${stderr}`);
}

/** What of a cluster file depends on where it lies and what else uses this machine. */
interface WrittenNode {
  program: string;
  file?: string[];
  dir?: string[];
  publish?: string[];
}

/** Starts the nodes of a program's cluster.json, published on the given port of this machine, if any. */
export function startCluster(tool: Tool, name: string, port?: number): Running {
  const directory = join(root, 'examples/gallery', name);
  // cast: `up` itself checks what it reads.
  const cluster = JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8')) as {
    nodes: WrittenNode[];
  };
  const absolute = (pair: string): string => {
    const [guest = '', host = ''] = pair.split('=');
    return `${guest}=${resolve(directory, host)}`;
  };
  const nodes = cluster.nodes.map((node) => ({
    ...node,
    program: resolve(directory, node.program),
    file: node.file?.map(absolute),
    dir: node.dir?.map(absolute),
    publish:
      port === undefined
        ? []
        : node.publish?.map((published) => published.replace(/^\d+/, `${port}`)),
  }));
  const file = join(tool.profile, `${name}.json`);
  writeFileSync(file, JSON.stringify({ ...cluster, nodes }));
  return tool.command(['up', file, '--browser', tool.browser, '--profile', tool.profile]);
}

/** Runs a program of this machine to its end. @returns its output @throws Error when it fails */
export function native(command: string, ...args: string[]): string {
  const { error, status, stdout, stderr } = spawnSync(command, args, {
    encoding: 'utf8',
    timeout: 60_000,
  });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${command} ended with ${status}: ${stdout}${stderr}`);
  return stdout;
}

/** Repeats a request until it succeeds, because not every server says when it listens. */
export async function firstAnswer<Answer>(request: () => Promise<Answer>): Promise<Answer> {
  // Only a request that can never succeed takes as long.
  const deadline = performance.now() + 300_000;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await delay(50);
    }
  }
}

/** Waits until a condition holds. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await delay(50);
}

/** {@link firstAnswer} for an HTTP server. */
export const firstResponse = (url: string): Promise<Response> => firstAnswer(() => fetch(url));
