/**
 * Serves the demo page: what `make demo` runs when the page and its key-value server are built. The
 * programs of the other pages, which take longer, are built meanwhile.
 *
 *     node site/demo.ts [--port 7377] [--headless] [--browser chromium|firefox] [--screenshot FILE]
 *
 * With `--headless`, or HEADLESS=1 in the environment, a real browser without a display goes
 * through the demo, and the exit status is 0 only when a value outlasted the browser's SIGKILL.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { browserNames } from '../cli/src/browsers.ts';
import { defaultBrowser } from '../cli/src/paths.ts';
import { runHeadless } from './headless.ts';
import { DEFAULT_PORT, serveDemo } from './serve.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

const { values } = parseArgs({
  options: {
    port: { type: 'string', default: String(DEFAULT_PORT) },
    headless: { type: 'boolean', default: (process.env['HEADLESS'] ?? '0') !== '0' },
    browser: { type: 'string', default: defaultBrowser() },
    screenshot: { type: 'string' },
  },
});

function fail(message: string): never {
  console.error(`demo: ${message}`);
  process.exit(1);
}

const port = Number(values.port);
if (!Number.isInteger(port) || port < 0 || port > 65535) fail(`${values.port} is not a port`);
const browser = browserNames.find((name) => name === values.browser);
if (browser === undefined) fail(`--browser must be one of ${browserNames.join(', ')}`);
for (const file of ['pages/main.js', 'pages/worker.js', 'wasm/examples/kv/kv-server.wasm']) {
  if (!existsSync(join(root, 'build', file))) fail(`build/${file} is missing: run make`);
}

/** Opens an address in the person's browser, if there is a display; says nothing if that fails. */
function openInBrowser(url: string): void {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  const hasDisplay = (DISPLAY ?? WAYLAND_DISPLAY ?? '') !== '' || process.platform === 'darwin';
  if (!hasDisplay) return;
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const command = BROWSER === undefined || BROWSER === '' ? opener : BROWSER;
  spawn(command, [url], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}

/** Runs make in the checkout; resolves to whether it succeeded. */
async function make(what: string, ...args: string[]): Promise<boolean> {
  // It is no part of the `make` that runs this.
  const env = { ...process.env, MAKEFLAGS: undefined, MAKELEVEL: undefined };
  const child = spawn('make', ['--silent', ...args], {
    cwd: root,
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  await once(child, 'exit').catch((error: unknown) => console.error(`demo: ${String(error)}`));
  if (child.exitCode !== 0) console.error(`demo: could not build ${what}`);
  return child.exitCode === 0;
}

/** Builds programs, or does nothing when they are up to date. */
async function build(...programs: string[]): Promise<void> {
  const targets = `targets=--target ${programs.join(' ')}`;
  await make(programs.join(', '), 'wasm', 'components=demo', 'duration=a minute or two', targets);
}

// The first page begins with the servers of the cluster.
const raftd = values.headless ? Promise.resolve() : build('raftd');
const others = values.headless
  ? Promise.resolve()
  : raftd.then(() => build('file-server', 'raftlog', 'witness', 'simulate'));
const server = await serveDemo(
  root,
  port,
  (path) => (path === '/raftd.wasm' ? raftd : others),
  (target) => make(target === 'html-docs' ? 'the docs' : 'the playground’s compiler', target),
);
if (values.headless) {
  try {
    await runHeadless({
      url: `${server.url}server.html`,
      browser,
      say: (step) => console.log(`demo: ${step}`),
      ...(values.screenshot === undefined ? {} : { screenshot: values.screenshot }),
    });
  } catch (error) {
    fail(`FAILED: ${error instanceof Error ? error.message : String(error)}`);
  }
  server.close();
} else {
  if (port !== 0 && server.port !== port) {
    console.log(
      `Port ${port} is in use. Data that was stored at that address is not visible at this one.`,
    );
  }
  console.log(`The demo runs at ${server.url} (press Ctrl-C to stop it)`);
  console.log(`Run your own programs at ${server.url}run`);
  openInBrowser(server.url);
}
