import type { Page } from 'puppeteer-core';
import type * as backtab from '../../../../shim/src/index.ts';
import { PACKAGE, type Evaluator } from '../../../support/spawned.ts';

/** A response as a byte string. `$REQUEST` stands for the head of the request. */
export const canned = (type: string, body: string, headers = ''): string =>
  `HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Type: ${type}\r\n${headers}\r\n${body}`;

/**
 * Starts a server in the page that answers with fixed bytes, by path; `*` is for all other paths. The
 * response to `/slow` stays open until `endSlowResponse` is called.
 *
 * @returns the server's URL, whose pages may run scripts
 */
export function serveCanned(
  page: Evaluator,
  responses: Record<string, string>,
  nodeName = 'web',
  nodePort = 80,
): Promise<string> {
  return page.evaluate(
    async (url, byPath, name, port) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { network } = (await import(url)) as typeof backtab;
      const sockets = network('canned', { name });
      const listening = new sockets.TCPServerSocket('0.0.0.0', { localPort: port });
      const { readable: connections } = await listening.opened;
      const answer = async (socket: backtab.TCPSocket): Promise<void> => {
        const { readable, writable } = await socket.opened;
        const request = String.fromCharCode(...((await readable.getReader().read()).value ?? []));
        const path = request.split(/[ ?]/)[1] ?? '';
        const line = request.replaceAll('\r\n', '|');
        const text = (byPath[path] ?? byPath['*'] ?? '').replace('$REQUEST', line);
        const writer = writable.getWriter();
        await writer.write(Uint8Array.from(text, (character) => character.charCodeAt(0)));
        if (path === '/slow') await new Promise<void>((end) => (globalThis.endSlowResponse = end));
        await writer.close();
      };
      void connections.pipeTo(new WritableStream({ write: (socket) => void answer(socket) }));
      return sockets.url(name, port, { scripts: true });
    },
    PACKAGE,
    responses,
    nodeName,
    nodePort,
  );
}

/** Shows a URL as the page's only frame, and waits for it to load. */
export function showFrame(page: Evaluator, url: string): Promise<void> {
  return page.evaluate(async (address) => {
    const frame = Object.assign(document.createElement('iframe'), { src: address });
    document.body.replaceChildren(frame);
    await new Promise((resolve) => (frame.onload = resolve));
  }, url);
}

/** Evaluates a script in the page's frame. */
export function inFrame(page: Evaluator, script: string): Promise<unknown> {
  return page.evaluate(`frames[0].eval(${JSON.stringify(script)})`);
}

/** Waits until the page's frame, or else the page, shows a text. */
export async function shows(page: Page, text: string): Promise<void> {
  await page.waitForFunction(
    (wanted) => (frames[0] ?? window).document.querySelector('body')?.innerText.includes(wanted),
    { polling: 20, timeout: 60_000 },
    text,
  );
}

declare global {
  var endSlowResponse: () => void;
}
