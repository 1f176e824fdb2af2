/**
 * Drives WPE WebKit's MiniBrowser, which `sdk/setup.sh webkit` has unpacked. Puppeteer cannot, and
 * WebDriver sessions keep their storage in memory, so nothing could survive a kill. Instead each tab
 * loads a page that evaluates what it is sent over a WebSocket.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request as forward, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebSocketServer, type WebSocket } from 'ws';
import { listen } from '../../../cli/src/common/http/listen.ts';
import { killTree } from '../../../site/process-tree.ts';
import { agent, Tab } from '../../support/socket-tab.ts';

const system = join(import.meta.dirname, '../../../.toolchain/webkit');

const agentPage = `<!doctype html><title>test page</title><body><script>${agent(`location.href.replace('http', 'ws')`)}</script>`;

/** Runs in new namespaces. Its arguments are the root directory, the profile and the first URL. */
const enter = `
mount -t proc proc "$0/proc"
mount --rbind /dev "$0/dev"
mount -t tmpfs tmpfs "$0/tmp"
mount --bind "$1" "$0/profile"
exec unshare --root="$0" "$(cd "$0" && echo usr/lib/*/wpe-webkit-2.0/MiniBrowser | sed 's|^|/|')" \\
  --headless --profile-dir=/profile --config-file=/profile/settings.ini "$2"`;

/** A browser on a profile that survives kills. Its origin serves what another server has. */
export class WebKit {
  readonly #profile = mkdtempSync(join(tmpdir(), 'backtab-webkit-'));
  readonly #server: Server;
  readonly #sockets: WebSocketServer;
  #origin = '';
  #process: ChildProcess | undefined;
  /** Opens the others, and runs no programs. */
  #firstTab: Promise<Tab> | undefined;

  private constructor(content: string) {
    writeFileSync(
      join(this.#profile, 'settings.ini'),
      '[websettings]\njavascript-can-open-windows-automatically=true\n',
    );
    this.#server = createServer((request, response) => {
      if (request.url === '/agent') {
        response.writeHead(200, { 'content-type': 'text/html' }).end(agentPage);
        return;
      }
      const options = { method: request.method, headers: request.headers };
      const upstream = forward(new URL(request.url ?? '/', content), options, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      request.pipe(upstream.on('error', () => response.destroy()));
    });
    this.#sockets = new WebSocketServer({ server: this.#server });
  }

  /** @param content the origin of the server with the pages and programs */
  static async start(content: string): Promise<WebKit> {
    const browser = new WebKit(content);
    browser.#origin = `http://127.0.0.1:${await listen(browser.#server, 0, '127.0.0.1')}`;
    return browser;
  }

  async #nextTab(): Promise<Tab> {
    // cast: the first argument of the event.
    const [socket] = (await once(this.#sockets, 'connection')) as [WebSocket];
    return new Tab(socket);
  }

  #launch(): Promise<Tab> {
    const namespaces = ['--map-root-user', '--mount', '--pid', '--fork', '--kill-child'];
    const command = ['sh', '-ec', enter, system, this.#profile, `${this.#origin}/agent`];
    const child = spawn('unshare', [...namespaces, ...command], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: {
        PATH: process.env['PATH'],
        HOME: '/tmp',
        XDG_RUNTIME_DIR: '/tmp',
        // The default one needs GNOME's settings.
        GIO_USE_PROXY_RESOLVER: 'dummy',
        // Its own sandbox needs a desktop session, and it loads only the tests' pages.
        WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS: '1',
      },
    });
    this.#process = child;
    let said = '';
    child.stderr.on('data', (data: Buffer) => (said += data.toString()));
    const failed = once(child, 'close').then(() => {
      throw new Error(`WebKit has ended: ${said}`);
    });
    return Promise.race([this.#nextTab(), failed]);
  }

  /** A new tab on an empty page. Starts the browser if it does not run. Open one at a time. */
  async open(): Promise<Tab> {
    const first = await (this.#firstTab ??= this.#launch());
    const tab = this.#nextTab();
    await first.evaluate(`void open('/agent', '_blank', 'noopener')`);
    return tab;
  }

  /** Ends every process of the browser with SIGKILL. The profile stays. */
  async kill(): Promise<void> {
    const pid = this.#process?.pid;
    this.#process = undefined;
    this.#firstTab = undefined;
    if (pid !== undefined) await killTree(pid);
  }

  async stop(): Promise<void> {
    await this.kill();
    this.#sockets.close();
    this.#server.closeAllConnections();
    this.#server.close();
    rmSync(this.#profile, { recursive: true, force: true });
  }
}
