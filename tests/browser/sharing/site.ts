/** A site with the runtime, server packages and journal.c, and the tabs of a browser on it. */
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import type { BrowserName } from '../../../cli/src/browser/browsers.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { KillableBrowser } from '../../support/killable-browser.ts';
import { driverFor, runOk } from '../../support/sdk.ts';
import { until } from '../../support/until.ts';

/** The directory of the runtime. */
export const RUNTIME = '/node_modules/backtab/shim/dist';

/** The globals of each tab. `redis` sends a command on a new connection, and resolves to the answer's last line. */
const GLOBALS = String.raw`
  Object.assign(window, await import('backtab'), {
    program: '/journal.wasm',
    bytes: (text) => new TextEncoder().encode(text),
    failure: (promise) => promise.then(() => 'no error', (error) => error.code + ': ' + error.message),
    async redis(server, command) {
      const { readable, writable } = await server.connect();
      await writable.getWriter().write(bytes(command + '\r\nQUIT\r\n'));
      return (await new Response(readable).text()).split('\r\n').at(-3);
    },
    http: async (method, url) => (await (window.sockets ??= network(net)).fetch('http://' + url, { method })).text(),
    async upWith(nodes, options) {
      const { up } = await import('${RUNTIME}/stack.js');
      const files = { 'stack.json': bytes(JSON.stringify({ network: net, nodes })), 'first.txt': bytes('first\n') };
      return up('/stack.json', { files, ...options });
    },
  });`;

/** Runs the body of an async function in a tab. */
export function run(tab: Page, body: string): Promise<unknown> {
  return tab.evaluate(`(async () => { ${body} })()`);
}

/** Waits until an expression is true in a tab. */
export async function untilIn(tab: Page, condition: string): Promise<void> {
  await until(condition, async () => (await run(tab, `return ${condition}`)) === true);
}

/** The site, in one browser. */
export class Site implements AsyncDisposable {
  readonly browser: KillableBrowser;
  readonly project: ServerProject;
  readonly #server: string | undefined;

  private constructor(browser: KillableBrowser, project: ServerProject, server?: string) {
    this.browser = browser;
    this.project = project;
    this.#server = server;
  }

  /** @param server - The package whose `start` is a global of each tab. */
  static async start(browser: BrowserName, server?: string): Promise<Site> {
    const project = new ServerProject();
    if (server !== undefined) await project.install(server);
    return new Site(await KillableBrowser.start(browser, project), project, server);
  }

  /** Adds journal.wasm. */
  async compile(): Promise<void> {
    const [source, output] = [
      join(import.meta.dirname, 'journal.c'),
      join(this.project.directory, 'journal.wasm'),
    ];
    await runOk(driverFor(source), ['-O1', '--no-component', source, '-o', output]);
  }

  /** Opens a tab, or prepares one that has reloaded. The global `net` has the network's name. */
  async open(network: string, reloaded?: Page): Promise<Page> {
    const tab = reloaded ?? (await this.browser.open());
    const name = this.#server && `@backtab/${this.#server}`;
    const imports = {
      backtab: `${RUNTIME}/index.js`,
      ...(name && { [name]: `/node_modules/${name}/index.js` }),
    };
    await tab.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) });
    await run(
      tab,
      `${GLOBALS} net = '${network}'; ${name ? `({ start } = await import('${name}'))` : ''}`,
    );
    return tab;
  }

  /** Kills the process of a tab in Chromium, which runs no handler of the page. */
  async crash(tab: Page): Promise<void> {
    const crashed = new Promise((resolve) => tab.once('error', resolve));
    (await tab.createCDPSession()).send('Page.crash').catch(() => undefined);
    await crashed;
    await tab.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.browser.stop();
    this.project[Symbol.dispose]();
  }
}
