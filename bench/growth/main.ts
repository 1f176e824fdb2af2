/**
 * The suite `growth`: what one operation costs at a size and at ten times that size, on Linux, in
 * Node.js and in each browser. `BACKTAB_PARTS` selects programs of this folder, `nodes` and `raftd`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../shim/src/net/testing/ports.ts';
import { root } from '../../tests/support/tool.ts';
import { buildTargets, compile, compileBoth } from '../support/build.ts';
import { browsers, inIsolatedBrowser } from '../support/in-browsers.ts';
import { report, type Unit } from '../support/rows.ts';
import { inNode, inPage, type Place } from './places.ts';
import { build, programNames, type Program } from './programs.ts';

const parts = process.env['BACKTAB_PARTS']?.split(' ') ?? [...programNames, 'nodes', 'raftd'];
const programs = programNames.filter((name) => parts.includes(name)).flatMap(build);
const traffic = compileBoth('net/traffic');
const empty = compile('edits/empty.cc', 'growth/empty.wasm', root);
if (parts.includes('raftd')) buildTargets('wasm', 'raftd');

/** Far below both sizes of a file, so that reads miss it equally often. */
const cacheSize = 5 << 20;

/** The works of files.cc after which a start on their disk is measured. */
const starts: Readonly<Record<string, string>> = {
  create: 'Starting on a disk with many files',
  write: 'Starting on a disk with a large file, by MB',
  rotate: 'Starting after rotations of a log',
};

type Sizes = readonly [small: number, large: number];

function reportPair(where: string, what: string, sizes: Sizes, unit: Unit, times: number[]): void {
  const [small = NaN, large = NaN] = times;
  const [from, to] = sizes.map((size) => size.toLocaleString('en-US'));
  const baseline = { name: `${from} instead of ${to} in ${where}`, value: small };
  report({ table: 'growth', what, where, unit, value: large, baseline });
}

async function atBothSizes<T>(sizes: Sizes, measure: (size: number) => Promise<T>): Promise<T[]> {
  return [await measure(sizes[0]), await measure(sizes[1])];
}

const nanoseconds = (printed: string): number => Number(printed.split(' ')[1]);

async function measureOnLinux({ native, works }: Program): Promise<void> {
  const scratch = mkdtempSync('/dev/shm/backtab-bench-');
  const [port] = await freePorts(1);
  const env = { PEER_HOST: '127.0.0.1', PEER_PORT: String(port) };
  const peer = spawn(traffic.native, ['serve', env.PEER_PORT], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(peer.stdout, 'data');
    for (const { name, sizes, what } of works) {
      const times = sizes.map((size) => {
        const cwd = join(scratch, String(size));
        mkdirSync(cwd, { recursive: true });
        const options = { cwd, env, encoding: 'utf8' } as const;
        return nanoseconds(execFileSync(native, [name, String(size)], options));
      });
      reportPair('Linux', what, sizes, 'ns', times);
    }
  } finally {
    peer.kill('SIGKILL');
    rmSync(scratch, { recursive: true });
  }
}

async function measureProgram({ title, locate, call }: Place, program: Program): Promise<void> {
  const disk = (size: number): string => `${program.name}-${size}`;
  for (const { name, sizes, what } of program.works) {
    const printed = await atBothSizes(sizes, (size) => {
      const options = { program: locate(program.wasm), args: [name, String(size)] };
      if (program.name === 'connections') return call('runWithPeer', options, locate(traffic.wasm));
      if (program.name !== 'files') return call('run', options);
      return call('run', { ...options, disk: disk(size), cacheSize });
    });
    reportPair(title, what, sizes, 'ns', printed.map(nanoseconds));
    const start = program.name === 'files' ? starts[name] : undefined;
    if (start === undefined) continue;
    const times = await atBothSizes(sizes, (size) =>
      call('start', { program: locate(empty), disk: disk(size) }),
    );
    reportPair(title, start, sizes, 'ms', times);
  }
}

async function measureNodes({ title, locate, call }: Place): Promise<void> {
  const works = [
    ['Starting among disks', [30, 300], 'startAmongDisks', empty],
    ['Starting after earlier nodes', [100, 1000], 'startAfterNodes', empty],
    ['Connecting by address among nodes', [5, 50], 'connectByAddress', traffic.wasm],
    ['Connecting by name among nodes', [5, 50], 'connectByName', traffic.wasm],
  ] as const;
  for (const [what, sizes, task, program] of works) {
    const times = await atBothSizes(sizes, (size) => call(task, locate(program), size));
    reportPair(title, what, sizes, 'ms', times);
  }
}

async function measureRaftd({ title, locate, call }: Place): Promise<void> {
  const raftd = locate(join(root, 'build/wasm/raft-wasm/raftd.wasm'));
  const clients = [500, 5000] as const;
  const requests = await atBothSizes(clients, (size) =>
    call('requestBesideIdleClients', raftd, size),
  );
  reportPair(title, 'A request to raftd beside idle clients', clients, 'ms', requests);
  const values = [
    ['100 B', 100, [11_000, 110_000]],
    ['100 kB', 100_000, [176, 1760]],
  ] as const;
  for (const [size, bytes, keys] of values) {
    const times = await atBothSizes(keys, (count) => call('writeAndCatchUp', raftd, count, bytes));
    for (const [index, work] of ['Writing', 'Catching up on'].entries()) {
      const each = times.map((pair) => pair[index] ?? NaN);
      reportPair(title, `${work} values of ${size} in raftd`, keys, 'ms', each);
    }
  }
}

async function measure(place: Place): Promise<void> {
  for (const program of programs) await measureProgram(place, program);
  if (parts.includes('nodes')) await measureNodes(place);
  if (parts.includes('raftd')) await measureRaftd(place);
}

for (const program of programs) await measureOnLinux(program);
await inNode(measure);
for (const name of browsers)
  await inIsolatedBrowser(name, async (browser) => measure(inPage(await browser.open(), name)));
