/**
 * The long form of the suite `net`: TCP in two tabs and in one page, beside the browser's own
 * channels and the same programs on Linux. Prints a table for each browser and writes
 * build/bench/net.json.
 */
import type { Page } from 'puppeteer-core';
import type { Pages } from '../../tests/support/pages.ts';
import { program, start } from '../../tests/support/spawned.ts';
import { inBrowsers } from '../support/in-browsers.ts';
import { memoryOf } from '../support/memory.ts';
import { median, save, table } from '../support/report.ts';
import type { BareFigures } from './bare.ts';
import {
  compareWithBare,
  measureNatively,
  milliseconds,
  port,
  startTraffic,
  type Figures,
  type Measurements,
} from './traffic.ts';

/** What the client measures, in this order; `HOST` is the server. */
const measurements: Measurements = [
  ['round-trips', 'HOST', port, milliseconds],
  ['bulk', 'HOST', port, milliseconds, '65536'],
  ['bulk', 'HOST', port, milliseconds, '100'],
  ['together', 'HOST', port, milliseconds, '100'],
  ['connects', 'HOST', port, milliseconds],
  ['refused', 'HOST', '7072', milliseconds],
];

/** Milliseconds from the end of a node to that of its peer, which ends when it sees the reset. */
async function measureDeath(watching: Page, dying: Page): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < 9; round++) {
    const peer = { program: program('peer'), network: 'death' };
    await start(watching, { ...peer, name: 'watcher', args: ['watch', port] });
    await start(dying, { ...peer, args: ['hold', 'watcher', port] });
    const [seen, killed] = await Promise.all([
      watching.evaluate(async () => {
        await globalThis.node.exited;
        return performance.timeOrigin + performance.now();
      }),
      dying.evaluate(() => {
        globalThis.node.kill();
        return performance.timeOrigin + performance.now();
      }),
    ]);
    times.push(seen - killed);
  }
  return median(times);
}

/** Kilobytes for each of so many connections whose peer never reads the bytes offered to it. */
async function measureMemory(
  pages: Pages,
  { connections, bytes }: { readonly connections: number; readonly bytes: number },
): Promise<number> {
  const [server, client] = [await pages.open(), await pages.open()];
  const carrier = 'broadcastchannel';
  await startTraffic(server, { args: ['serve', port], name: 'memory', carrier });
  const before = memoryOf(pages.pid ?? 0);
  const hold = ['hold', 'memory', port, String(connections), String(bytes)];
  await startTraffic(client, { args: hold, carrier });
  const after = memoryOf(pages.pid ?? 0);
  for (const page of [server, client]) await page.close();
  return (after - before) / connections;
}

/** What the browser's channel takes for the same; undefined where it has nothing like it. */
function yardstick(what: string, bare: BareFigures): number | undefined {
  if (what === 'writes of 100 bytes') return bare.small;
  if (what.startsWith('writes')) return bare.bulk;
  if (what === 'connect') return Number.isNaN(bare.newChannel) ? undefined : bare.newChannel;
  return what === 'round trip of 1 byte' ? bare.roundTrip : undefined;
}

interface Row {
  readonly what: string;
  readonly unit: string;
  readonly native: number;
  readonly tabs: number;
  readonly broadcastChannel: number | undefined;
  readonly page: number;
  readonly messagePort: number | undefined;
}

interface BrowserFigures {
  readonly rows: readonly Row[];
  /** Milliseconds. */
  readonly resetAfterKill: number;
  /** Kilobytes. */
  readonly idleConnection: number;
  readonly unreadConnection: number;
}

async function measure(pages: Pages, native: Figures): Promise<BrowserFigures> {
  const [one, other] = [await pages.open(), await pages.open()];
  const { tcp: tabs, bare: broadcastChannel } = await compareWithBare(one, other, measurements);
  const { tcp: page, bare: messagePort } = await compareWithBare(one, one, measurements);
  const rows = Array.from(tabs, ([what, { values, unit }]) => ({
    what,
    unit,
    native: median(native.get(what)?.values ?? []),
    tabs: median(values),
    broadcastChannel: yardstick(what, broadcastChannel),
    page: median(page.get(what)?.values ?? []),
    messagePort: yardstick(what, messagePort),
  }));
  const resetAfterKill = await measureDeath(one, other);
  for (const each of [one, other]) await each.close();
  return {
    rows,
    resetAfterKill,
    idleConnection: await measureMemory(pages, { connections: 1000, bytes: 0 }),
    unreadConnection: await measureMemory(pages, { connections: 20, bytes: 16 << 20 }),
  };
}

function number(value: number): string {
  return value >= 100 ? value.toFixed(0) : value.toPrecision(3);
}

function beside(value: number, bare: number | undefined): string[] {
  return bare === undefined ? ['', ''] : [number(bare), `${(value / bare).toFixed(2)}×`];
}

const native = await measureNatively(measurements);
const results = await inBrowsers(async (pages) => {
  const figures = await measure(pages, native);
  const heads = ['Linux', 'two tabs', 'BroadcastChannel', 'ratio', 'one page', 'port', 'ratio'];
  console.log(
    table([
      [pages.browser, ...heads],
      ...figures.rows.map((row) => [
        `${row.what}, ${row.unit}`,
        number(row.native),
        number(row.tabs),
        ...beside(row.tabs, row.broadcastChannel),
        number(row.page),
        ...beside(row.page, row.messagePort),
      ]),
    ]),
  );
  console.log(
    `reset seen ${number(figures.resetAfterKill)} ms after the peer was killed; ` +
      `an idle connection takes ${number(figures.idleConnection)} kB, ` +
      `one whose peer never reads ${number(figures.unreadConnection)} kB\n`,
  );
  return figures;
});
save('net', results);
