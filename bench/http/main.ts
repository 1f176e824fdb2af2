/**
 * The suite `http`: wasi:http handlers under wrk, in a tab behind `--publish` and in `jco serve`. Prints a
 * table and writes build/bench/http.json. BACKTAB_TEST_BROWSER chooses the browser.
 */
import { execFileSync, spawn } from 'node:child_process';
import { choosePort } from '../../cli/src/host/profile.ts';
import { firstAnswer } from '../../examples/gallery/testing.ts';
import { root, Tool } from '../../tests/e2e/support/tool.ts';
import { componentize, jco, rustHandler } from '../../tests/http/components.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { wrk } from '../servers/clients.ts';
import { median, save, table } from '../support/report.ts';

const CONNECTIONS = 16;
const ROUNDS = 3;

/** Starts a server on a port, and returns what ends it. */
type Start = (port: number) => () => unknown;

execFileSync('sdk/setup.sh', ['servers'], { cwd: root, stdio: 'inherit' });
const jcoCommand = jco();
const tool = new Tool(browserSetting());

function inJco(component: string): Start {
  return (port) => {
    const args = ['serve', component, '--host=127.0.0.1', `--port=${port}`];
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

const components = { Rust: rustHandler(), JavaScript: componentize('bench/http/handler.js') };
const results: Record<string, { jco: number; fresh: number; reused: number }> = {};
try {
  for (const [language, path] of Object.entries(components)) {
    const servers = [inJco(path), inTab(path), inTab(path, '--requests-per-instance=1000')];
    const [baseline = NaN, fresh = NaN, reused = NaN] = await measure(servers);
    results[language] = { jco: baseline, fresh, reused };
  }
} finally {
  await tool.dispose();
}

console.log(`\nRequests per second with ${CONNECTIONS} connections, in ${tool.browser}`);
console.log(
  table([
    ['Handler', 'jco serve', 'fresh instance', 'reused instance'],
    ...Object.entries(results).map(([language, { jco: baseline, fresh, reused }]) => [
      ...[language, baseline.toFixed(0)],
      ...[fresh, reused].map((rate) => `${rate.toFixed(0)} (${(rate / baseline).toFixed(1)}×)`),
    ]),
  ]),
);
save('http', results);
