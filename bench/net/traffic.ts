/** Runs traffic.cc on Linux and in tabs, and its baseline bare.ts. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Page } from 'puppeteer-core';
import type * as backtab from '../../shim/src/index.ts';
import { start } from '../../tests/support/spawned.ts';
import { bundleWorker, compileBoth, served } from '../support/build.ts';
import { runInPage, startWorker } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import type { BareFigures } from './bare.ts';

const traffic = compileBoth('net/traffic');
const bareWorker = await bundleWorker('net/bare');
const rounds = 5;
export const port = '7071';
export const milliseconds = '500';

export type Measurements = readonly (readonly string[])[];

/** Figures by what was measured. */
export type Figures = Map<string, { values: number[]; unit: string }>;

/** Adds the lines that a client has printed. */
function add(figures: Figures, lines: string): void {
  for (const line of lines.trim().split('\n')) {
    const [what = '', value, unit = ''] = line.split('\t');
    const figure = figures.get(what) ?? { values: [], unit };
    figures.set(what, figure);
    figure.values.push(Number(value));
  }
}

/** @param measurements - the client's arguments, in which `HOST` is the server */
export async function measureNatively(measurements: Measurements): Promise<Figures> {
  const figures: Figures = new Map();
  const server = spawn(traffic.native, ['serve', port], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    await once(server.stdout, 'data');
    for (let round = 0; round < rounds; round++) {
      for (const args of measurements) {
        const given = args.map((arg) => (arg === 'HOST' ? '127.0.0.1' : arg));
        add(figures, execFileSync(traffic.native, given, { encoding: 'utf8' }));
      }
    }
  } finally {
    server.kill('SIGKILL');
  }
  return figures;
}

const inNetwork = { program: served(traffic.wasm), network: 'bench' };

/** Starts the program in a page, and resolves once it has printed a line. */
export async function startTraffic(
  page: Page,
  options: Omit<backtab.SpawnOptions, 'program'>,
): Promise<void> {
  const printed = await start(page, { ...inNetwork, ...options });
  if (printed.startsWith('ended: ')) throw new Error(printed);
}

/** A bare BroadcastChannel between workers of two tabs. */
async function askBareChannel(one: Page, other: Page, round: number): Promise<unknown> {
  const channel = `bare-${round}`;
  await startWorker(one, bareWorker, { role: 'answer', channel });
  return startWorker(other, bareWorker, { role: 'measure', channel });
}

/** A bare MessagePort between two workers of one page. */
function askBarePort(page: Page): Promise<unknown> {
  return page.evaluate(async (url) => {
    const { port1, port2 } = new MessageChannel();
    const ask = (role: string, own: MessagePort): Promise<unknown> =>
      new Promise((resolve) => {
        const worker = new Worker(url, { type: 'module' });
        worker.onmessage = (event: MessageEvent<unknown>) => resolve(event.data);
        worker.postMessage({ role, channel: '', port: own }, [own]);
      });
    await ask('answer', port1);
    return ask('measure', port2);
  }, bareWorker);
}

/** TCP, and the bare channel that carries it. */
export interface Comparison {
  readonly tcp: Figures;
  readonly bare: BareFigures;
}

/** Measures between two tabs, or in one page if both are the same. TCP and its baseline take turns. */
export async function compareWithBare(
  server: Page,
  client: Page,
  measurements: Measurements,
): Promise<Comparison> {
  const carrier = server === client ? 'auto' : 'broadcastchannel';
  const name = `server-${carrier}`;
  await startTraffic(server, { args: ['serve', port], name, carrier });
  const tcp: Figures = new Map();
  const all: BareFigures[] = [];
  for (let round = 0; round < rounds; round++) {
    const asking = server === client ? askBarePort(server) : askBareChannel(server, client, round);
    // cast: the measuring worker answers with nothing else.
    all.push((await asking) as BareFigures);
    for (const args of measurements) {
      const given = args.map((arg) => (arg === 'HOST' ? name : arg));
      add(tcp, await runInPage(client, { ...inNetwork, args: given, carrier }));
    }
  }
  const bare = {
    roundTrip: median(all.map(({ roundTrip }) => roundTrip)),
    bulk: median(all.map(({ bulk }) => bulk)),
    small: median(all.map(({ small }) => small)),
    newChannel: median(all.map(({ newChannel }) => newChannel)),
  };
  return { tcp, bare };
}
