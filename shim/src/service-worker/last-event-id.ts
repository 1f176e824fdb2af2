/**
 * Chromium hides the header `Last-Event-ID` from service workers. So a page marks the URL of each
 * `EventSource` with a unique fragment, and the service worker asks the page for that source's last ID.
 */

/** The start of the fragment; a random ID follows. */
export const SOURCE_MARK = '#backtab-event-source-';

/** A page, as a service worker sees it. */
export interface Client {
  readonly id: string;
  readonly url: string;
  postMessage(message: unknown, transfer: Transferable[]): void;
}

/** The ID that the request of a marked `EventSource` lacks; empty if it has received none. */
export function askLastEventId(client: Client, request: Request): Promise<string> | undefined {
  if (!request.url.includes(SOURCE_MARK)) return undefined;
  const { hash } = new URL(request.url);
  if (!hash.startsWith(SOURCE_MARK) || request.headers.has('last-event-id')) return undefined;
  const { port1, port2 } = new MessageChannel();
  client.postMessage(hash, [port2]);
  return new Promise((resolve) => {
    port1.onmessage = ({ data }) => {
      port1.close();
      resolve(String(data));
    };
  });
}
