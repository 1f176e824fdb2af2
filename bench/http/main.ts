/**
 * The suite `http`: wasi:http handlers under wrk, in a tab behind `--publish` and in `jco serve`. Prints a
 * table and writes build/bench/http.json. BACKTAB_TEST_BROWSER chooses the browser.
 */
import { spawn } from 'node:child_process';
import { choosePort } from '../../cli/src/browser/host/profile.ts';
import { firstAnswer } from '../../tests/support/ports.ts';
import { Tool } from '../../tests/support/tool.ts';
import {
  componentize,
  installWrk,
  jco,
  rustHandler,
} from '../../tests/languages/http/components.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { wrk } from '../servers/clients.ts';
import { median, save, table } from '../support/report.ts';

const CONNECTIONS = 16;
const ROUNDS = 3;

/** Starts a server on a port, and returns what ends it. */
type Start = (port: number) => () => unknown;

installWrk();
const jcoCommand = await jco();
const tool = new Tool(browserSetting());

function inJco(component: string, ...flags: string[]): Start {
  return (port) => {
    const args = ['serve', component, '--host=127.0.0.1', `--port=${port}`, ...flags];
    // jco starts the server as a child, so the whole group is ended.
    const { pid } = spawn(jcoCommand, args, { stdio: 'ignore', detached: true });
    return () => pid !== undefined && process.kill(-pid);
  };
}

function inTab(component: string, ...flags: string[]): Start {
  return (port) => {
    const { child, finished } = tool.start([`--publish=${port}:80`, ...flags, component]);
    return () => (child.kill('SIGTERM'), finished);
  };
}

/** The median requests per second of each server. They take turns, after a round of warm-up. */
async function measure(servers: readonly Start[]): Promise<number[]> {
  const ends: (() => unknown)[] = [];
  try {
    const runs: { port: number; rates: number[] }[] = [];
    for (const start of servers) {
      const port = await choosePort();
      ends.push(start(port));
      await firstAnswer(async () => (await fetch(`http://127.0.0.1:${port}/`)).text());
      runs.push({ port, rates: [] });
    }
    for (let round = 0; round <= ROUNDS; round++) {
      for (const { port, rates } of runs) rates.push((await wrk(port)(CONNECTIONS)).perSecond);
    }
    return runs.map(({ rates }) => median(rates.slice(1)));
  } finally {
    for (const end of ends) await end();
  }
}

const components = { Rust: rustHandler(), JavaScript: await componentize('bench/http/handler.js') };
const results: Record<string, Record<'jco' | 'tab', number>> = {};
try {
  for (const [language, path] of Object.entries(components)) {
    // By default, jco reuses one instance and backtab does not.
    const [jcoFresh = NaN, fresh = NaN, jcoReused = NaN, reused = NaN] = await measure([
      ...[inJco(path, '--isolate-requests=instance'), inTab(path)],
      ...[inJco(path), inTab(path, '--requests-per-instance=1000')],
    ]);
    results[`${language}, fresh instance`] = { jco: jcoFresh, tab: fresh };
    results[`${language}, reused instance`] = { jco: jcoReused, tab: reused };
  }
} finally {
  await tool.dispose();
}

console.log(`\nRequests per second with ${CONNECTIONS} connections`);
console.log(
  table([
    ['Handler', 'jco serve', tool.browser, 'ratio'],
    ...Object.entries(results).map(([name, { jco: baseline, tab }]) => [
      ...[name, baseline.toFixed(0), tab.toFixed(0)],
      `${(tab / baseline).toFixed(1)}×`,
    ]),
  ]),
);
save('http', results);
