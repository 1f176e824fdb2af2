/** The suite `rust`: programs of `backtab cargo` in Node.js, beside the same ones on one core of Linux. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { choosePort } from '../../cli/src/host/profile.ts';
import { backtabCommand } from '../../release/installed.ts';
import { Running } from '../../tests/e2e/support/tool.ts';
import { installWrk } from '../../tests/http/components.ts';
import { CargoProject } from '../../tests/rust/project.ts';
import { wrk } from '../servers/clients.ts';
import { ROUNDS } from '../support/figures.ts';
import { median } from '../support/report.ts';
import { report } from '../support/rows.ts';

const CONNECTIONS = 50;

installWrk();
const project = new CargoProject('bench/rust');
const [compute, web] = [project.release('compute'), project.release('web')];
project.nativeCargo('build --release');

// A container may lack core 0.
const core =
  /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
const onLinux = (name: string, ...args: string[]): Running =>
  new Running('taskset', ['--cpu-list', core, join(project.target, 'release', name), ...args], '');
const inNode = (...args: string[]): Running =>
  new Running(backtabCommand, ['run', '--runtime=node', ...args], '');

const times = { linux: Infinity, node: Infinity };
for (let round = 0; round < ROUNDS; round++) {
  const [linux, expected] = (await onLinux('compute').finished).stdout.split(' ');
  const [node, checksum] = (await inNode(compute).finished).stdout.split(' ');
  assert.equal(checksum, expected);
  times.linux = Math.min(times.linux, Number(linux));
  times.node = Math.min(times.node, Number(node));
}
report({
  table: 'compute',
  what: 'Rust: count, sort and compress words',
  where: 'Node.js',
  unit: 'ms',
  value: times.node,
  baseline: { name: 'Linux', value: times.linux },
});

/** The median requests per second, after a round of warm-up. */
async function rateOf(start: (port: number) => Running): Promise<number> {
  const port = await choosePort();
  const server = start(port);
  try {
    await server.printed(/listening/);
    const rates = [];
    while (rates.length <= ROUNDS) rates.push((await wrk(port)(CONNECTIONS)).perSecond);
    return median(rates.slice(1));
  } finally {
    server.child.kill();
    await server.finished;
  }
}
report({
  table: 'servers',
  what: `axum, ${CONNECTIONS} clients`,
  where: 'Node.js',
  client: 'Linux, through a published port',
  unit: 'requests/s',
  value: await rateOf((port) => inNode(`--publish=${port}:80`, web, '0.0.0.0:80')),
  baseline: { name: 'Linux', value: await rateOf((port) => onLinux('web', `127.0.0.1:${port}`)) },
});
