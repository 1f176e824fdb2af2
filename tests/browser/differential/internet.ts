/** All that the browser can reach: a proxy that is also the web host and the visitor's machine. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import {
  createServer,
  request as send,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { launch, type Browser } from 'puppeteer-core';
import sirv from 'sirv';
import {
  browserEnvironment,
  findBrowser,
  type BrowserName,
} from '../../../cli/src/browser/browsers.ts';
import { requireProgram } from '../../support/requirements.ts';

/** A request that left the bundle, for the web host's 404 page or for any other machine. */
export interface Stray {
  readonly to: 'host' | 'machine';
  readonly method: string;
  readonly url: URL;
}

/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 22;

export class Internet {
  strays: Stray[] = [];
  /** The port of the ordinary server, while that gets the requests for 127.0.0.1. */
  ordinaryPort: number | undefined;
  readonly #proxy = createServer(this.#answer.bind(this));
  readonly #files;

  /** @param directory - The web host serves its folder `www`. */
  constructor(directory: string) {
    this.#files = sirv(join(directory, 'www'), { dev: true });
    requireProgram('openssl', 'openssl');
    const command =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pages.test';
    execFileSync('openssl', `${command} -keyout key -out cert`.split(' '), {
      cwd: directory,
      stdio: 'pipe',
    });
    const [key, cert] = ['key', 'cert'].map((name) => readFileSync(join(directory, name)));
    const tls = createTlsServer({ key, cert }, this.#answer.bind(this));
    // A browser repeats a request if an idle connection closes under it.
    tls.keepAliveTimeout = this.#proxy.keepAliveTimeout = 0;
    this.#proxy.on('connect', (_request, socket) => {
      socket.on('error', () => socket.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      socket.once('data', (bytes: Buffer) => {
        socket.pause().unshift(bytes);
        (bytes[0] === TLS_HANDSHAKE ? tls : this.#proxy).emit('connection', socket);
        process.nextTick(() => socket.resume());
      });
    });
  }

  /** The application has this port too, so even a request that avoids the proxy is recorded. */
  get port(): number {
    // cast: a server that listens on TCP has an AddressInfo.
    return (this.#proxy.address() as AddressInfo).port;
  }

  /** The web host's origin. Without HTTPS, only localhost can have a service worker. */
  hostOrigin(scheme: string): string {
    return scheme === 'https' ? 'https://pages.test' : `http://pages.localhost:${this.port}`;
  }

  /** Starts the proxy, and a browser that uses it for every address. */
  async launch(name: BrowserName): Promise<Browser> {
    await once(this.#proxy.listen(0, '127.0.0.1').unref(), 'listening');
    const executablePath = findBrowser(name, process.env);
    const common = {
      executablePath,
      env: browserEnvironment(executablePath, process.env),
      defaultViewport: null,
      networkEnabled: false,
      issuesEnabled: false,
      timeout: 300_000,
    };
    if (name === 'chromium') {
      const args = [
        `--proxy-server=127.0.0.1:${this.port}`,
        '--proxy-bypass-list=<-loopback>',
        '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
        '--ignore-certificate-errors',
        '--disable-component-update',
        '--disable-gpu',
        ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      ];
      return launch({ ...common, pipe: true, args });
    }
    const extraPrefsFirefox = {
      'network.proxy.type': 1,
      'network.proxy.http': '127.0.0.1',
      'network.proxy.http_port': this.port,
      'network.proxy.ssl': '127.0.0.1',
      'network.proxy.ssl_port': this.port,
      'network.proxy.allow_bypass': false,
      'network.proxy.failover_direct': false,
      'network.proxy.allow_hijacking_localhost': true,
      'network.proxy.testing_localhost_is_secure_when_hijacked': true,
      'dom.ipc.processPrelaunch.enabled': false,
      'layout.frame_rate': 10,
    };
    return launch({ ...common, browser: 'firefox', acceptInsecureCerts: true, extraPrefsFirefox });
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const { method = '', headers } = request;
    const url = new URL(request.url ?? '', `http://${headers.host}`);
    const path = (request.url = url.pathname + url.search);
    const refuse = (to: Stray['to']): void => {
      this.strays.push({ to, method, url });
      response
        .writeHead(404, { 'content-type': 'text/html' })
        .end(`<title>404 of the ${to}</title>`);
    };
    if (url.hostname.startsWith('pages.')) this.#files(request, response, () => refuse('host'));
    else if (url.hostname !== '127.0.0.1' || this.ordinaryPort === undefined) refuse('machine');
    else {
      const options = { host: '127.0.0.1', port: this.ordinaryPort, method, path, headers };
      const forwarded = send(options, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.rawHeaders)),
      );
      request.pipe(forwarded).on('error', () => response.destroy());
    }
  }
}
