import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { inFrame, showFrame } from '../support/canned-site.ts';
import type { Pages } from '../../../support/pages.ts';
import { observeSockets } from '../support/socket-script.ts';
import { SocketServer } from '../support/socket-server.ts';

/** A script that opens `self.socket`, and waits for that. */
const open = (url: string): string => `new Promise((resolve, reject) => {
  self.socket = new WebSocket(${url});
  socket.onopen = () => resolve();
  socket.onerror = () => reject(new Error(socket.url));
})`;

/** A script that resolves to the answer to a message. */
const ECHO = `new Promise((resolve) => {
  socket.onmessage = socket.onclose = ({ data, code }) => resolve(data ?? code);
  socket.send('hello');
})`;

async function openPopup(opener: Page): Promise<Page | null> {
  const opened = new Promise<Page | null>((resolve) => opener.once('popup', resolve));
  await opener.evaluate(`window.open(); 0`);
  return opened;
}

interface Setup {
  /** The node's page, which shows the site in a frame. */
  readonly page: Page;
  readonly url: string;
  readonly server: SocketServer;
  /** A second tab, on an empty page. */
  readonly openTab: () => Promise<Page>;
}

/** The WebSockets of a node's pages. */
export function testSiteSockets(pages: () => Pages): void {
  const socketTest = (name: string, run: (setup: Setup) => Promise<void>): void => {
    test(`WebSocket: ${name}`, { timeout: 120_000 }, async (context) => {
      const server = await SocketServer.start();
      const tabs: Page[] = [];
      context.after(async () => {
        for (const tab of tabs) if (!tab.isClosed()) await tab.close();
        server.stop();
      });
      const openTab = async (): Promise<Page> => {
        const tab = await pages().open();
        tabs.push(tab);
        return tab;
      };
      const page = await openTab();
      const url = await server.serveAsNode(page);
      await showFrame(page, url);
      await run({ page, url, server, openTab });
    });
  };

  socketTest('every name of the server leads to the node', async ({ page, server }) => {
    const reached = (url: string): Promise<unknown> =>
      inFrame(
        page,
        `new Promise((resolve) => {
        const socket = new WebSocket(${url});
        socket.onclose = () => resolve('closed');
        socket.onmessage = ({ data }) => resolve(['origin', 'host', 'url'].map((name) => JSON.parse(data)[name]).join(' '));
      })`,
      );
    // More stay open than a server gets connections for requests.
    for (const url of [
      ...[`'ws://' + location.host + '/request'`, `'wss://' + location.host + '/request'`],
      ...[`'request'`, `'/request'`, `location.origin + '/request'`, `'ws://web:8080/request'`],
      ...[`location.href.replace('http', 'ws') + 'request'`, `'ws://localhost:8080/request'`],
    ])
      assert.equal(await reached(url), 'http://web:8080 web:8080 /request', url);
    assert.equal(await inFrame(page, `fetch('/').then(({ status }) => status)`), 200);
    assert.equal(await reached(`'ws://web:8081/request'`), 'closed');
    const outside = `${pages().origin} ${new URL(server.origin).host} /request`;
    assert.equal(await reached(`'${server.origin}/request'`), outside);
  });

  void suite('the life of a WebSocket', () => {
    socketTest(
      "a page sees what it sees with the browser's own",
      async ({ page, server, openTab }) => {
        const script = `(${observeSockets.toString()})()`;
        const actual = await inFrame(page, script);
        const plain = await openTab();
        await plain.goto(server.origin);
        const expected = await plain.evaluate(observeSockets);
        assert.deepEqual(actual, expected);
      },
    );

    socketTest(
      "the page's last words and the code 1001 reach the server",
      async ({ page, url, server, openTab }) => {
        // `goBack` may restore the page from the back/forward cache, with its listeners.
        const script = `${open(`'/?id=leaving'`)}.then(() => addEventListener('pagehide', () => socket.send('bye'), { once: true }))`;
        await inFrame(page, script);
        await inFrame(page, `location.href = 'other'`);
        assert.equal(await server.ended('leaving'), 'bye 1001');
        await showFrame(page, url);
        await inFrame(page, script);
        await page.evaluate(() => document.body.replaceChildren());
        assert.equal(await server.ended('leaving'), 'bye 1001');
        const tab = await openTab();
        await tab.goto(url);
        await tab.evaluate(script);
        await tab.goto(pages().origin);
        assert.equal(await server.ended('leaving'), 'bye 1001');
        await tab.goBack();
        await tab.evaluate(script);
        // Firefox may abort the listeners of a tab whose process ends. A popup shares the process, and keeps it.
        const popup = pages().browser === 'firefox' ? await openPopup(tab) : undefined;
        await tab.close();
        assert.equal(await server.ended('leaving'), 'bye 1001');
        await popup?.close();
      },
    );

    socketTest(
      'a second tab gets 1006 when the node is killed, and connects to its successor',
      async ({ page, url, server, openTab }) => {
        const tab = await openTab();
        await tab.goto(url);
        await tab.evaluate(open(`'/'`));
        assert.equal(await tab.evaluate(ECHO), 'hello');
        await tab.evaluate(
          `self.end = new Promise((r) => (socket.onclose = (e) => r([e.code, e.wasClean]))); 0`,
        );
        await page.close();
        assert.deepEqual(await tab.evaluate('end'), [1006, false]);
        await server.serveAsNode(await openTab());
        await tab.evaluate(open(`'/'`));
        assert.equal(await tab.evaluate(ECHO), 'hello');
      },
    );

    socketTest(
      "the page's own globals and its Content-Security-Policy do not prevent it",
      async ({ page, url }) => {
        const globals = `const URL = '/'; class Map {} function Set() {} function Event() {}`;
        await inFrame(
          page,
          `document.body.appendChild(document.createElement('script')).text = "${globals}"`,
        );
        await inFrame(page, open('URL'));
        const policy = `default-src 'none'; script-src 'nonce-a' 'unsafe-eval'; connect-src 'self'`;
        await showFrame(page, `${url}?policy=${policy}`);
        await inFrame(page, open(`'/'`));
        await showFrame(page, `${url}?policy=require-trusted-types-for 'script'`);
        await page.evaluate(
          `new Promise((resolve, reject) => Object.assign(new frames[0].WebSocket('/'), { onopen: () => resolve(), onerror: reject }))`,
        );
      },
    );

    socketTest('a blob is sent without Blob.bytes, which Chrome 137 lacks', async ({ page }) => {
      await inFrame(page, `delete Blob.prototype.bytes; ${open(`'/'`)}`);
      const echo = `new Promise((resolve) => {
        socket.onmessage = socket.onclose = ({ data, code }) => resolve(data?.text() ?? code);
        socket.send(new Blob(['hello']));
      })`;
      assert.equal(await inFrame(page, echo), 'hello');
    });

    socketTest(
      'a policy that allows only inline scripts does not prevent it',
      async ({ page, url }) => {
        const policy = `default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; connect-src 'self'`;
        await showFrame(page, `${url}?policy=${policy}`);
        await inFrame(page, open(`'/'`));
        assert.equal(await inFrame(page, ECHO), 'hello');
      },
    );

    socketTest("the page's own self and Blob do not prevent it", async ({ page }) => {
      await inFrame(
        page,
        `document.body.appendChild(document.createElement('script')).text = "let self; class Blob {}"`,
      );
      const echo = `new Promise((resolve) => {
        const socket = new WebSocket('/');
        socket.onopen = () => socket.send(new window.Blob(['hello']));
        socket.onmessage = socket.onclose = ({ data, code }) => resolve(data?.text?.() ?? code);
      })`;
      assert.equal(await inFrame(page, echo), 'hello');
    });

    socketTest('an idle connection survives the service worker', async ({ page, url }) => {
      await inFrame(page, `fetch('/login').then(() => ${open(`'/'`)})`);
      if (pages().browser === 'chromium') {
        const protocol = await page.createCDPSession();
        await protocol.send('ServiceWorker.enable');
        await protocol.send('ServiceWorker.stopAllWorkers');
      } else {
        // Firefox lets no test stop it, but does so itself after 30 seconds without messages.
        await page.evaluate(`ServiceWorker.prototype.postMessage = () => {}; 0`);
        const locks = `navigator.locks.query().then(({ held }) => new Set(held.map((one) => one.clientId)).size)`;
        // The node's page and the frame remain in the network.
        await page.waitForFunction(`${locks}.then((count) => count === 2)`, {
          polling: 500,
          timeout: 100_000,
        });
      }
      assert.equal(await inFrame(page, ECHO), 'hello');
      const request = `new Promise((r) => (new WebSocket('/request').onmessage = (e) => r(e.data)))`;
      assert.match(String(await inFrame(page, request)), /secret=1/);
      // A restarted service worker still has the source that a new page needs.
      await showFrame(page, url);
      await inFrame(page, open(`'/'`));
    });
  });
}
