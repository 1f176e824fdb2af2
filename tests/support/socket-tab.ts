/** A tab without a driver: its page evaluates what it is sent over a WebSocket. */
import type { Page } from 'puppeteer-core';
import type { WebSocket } from 'ws';

/**
 * The script for the tab's page.
 *
 * @param address - an expression for the URL of the WebSocket server
 */
export const agent = (address: string): string => `
const socket = new WebSocket(${address});
socket.onmessage = async ({ data }) => {
  const { id, code } = JSON.parse(data);
  try {
    socket.send(JSON.stringify({ id, value: await (0, eval)(code) }));
  } catch (error) {
    socket.send(JSON.stringify({ id, error: error + '\\n' + error?.stack }));
  }
};`;

interface Answer {
  id: number;
  value?: unknown;
  error?: string;
}

/** A tab, with as much of Puppeteer's interface as the tests need. */
export class Tab {
  readonly #socket: WebSocket;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #closed: Promise<unknown>;
  #lastId = 0;

  constructor(socket: WebSocket) {
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.on('message', (data: Buffer) => {
      // cast: the agent page sends nothing else.
      const { id, value, error } = JSON.parse(data.toString()) as Answer;
      if (error === undefined) this.#waiting.get(id)?.resolve(value);
      else this.#waiting.get(id)?.reject(new Error(error));
      this.#waiting.delete(id);
    });
    this.#closed = new Promise((resolve) => socket.on('close', resolve)).then(() => {
      for (const { reject } of this.#waiting.values()) reject(new Error('the tab has closed'));
    });
  }

  /** Calls a function in the page, or evaluates a script. Arguments and results travel as JSON. */
  // cast: Puppeteer's type also allows handles, which nothing here creates.
  readonly evaluate = ((script: string | (() => unknown), ...args: unknown[]): Promise<unknown> => {
    if (this.#socket.readyState !== this.#socket.OPEN)
      return Promise.reject(new Error('the tab has closed'));
    const list = args.map((argument) =>
      argument === undefined ? 'undefined' : JSON.stringify(argument),
    );
    const code = typeof script === 'string' ? script : `(${script.toString()})(${list.join()})`;
    const answer = Promise.withResolvers<unknown>();
    this.#waiting.set(++this.#lastId, answer);
    this.#socket.send(JSON.stringify({ id: this.#lastId, code }));
    return answer.promise;
  }) as Page['evaluate'];

  async close(): Promise<void> {
    await this.evaluate('void setTimeout(close)');
    await this.#closed;
  }
}
