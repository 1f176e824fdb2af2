import { PortExchange } from '../net/carrier/port.ts';
import type { FoundPort, PortWish } from '../common/protocol.ts';

/** Connects pages that ask for the two ends of a channel, in a worker that they share. */
export function sharePorts(pages: EventTarget): void {
  const exchange = new PortExchange();
  pages.addEventListener('connect', (event) => {
    // cast: shared workers have one port in each event of this type.
    const [page] = (event as MessageEvent).ports;
    if (page !== undefined) serve(page, exchange);
  });
}

function serve(page: MessagePort, exchange: PortExchange): void {
  const withdrawals = new Map<string, () => void>();
  const withdraw = (channel: string): void => {
    withdrawals.get(channel)?.();
    withdrawals.delete(channel);
  };
  page.onmessage = ({ data: { channel, wanted } }: MessageEvent<PortWish>) => {
    if (!wanted) {
      withdraw(channel);
      return;
    }
    withdrawals.set(channel, () => undefined);
    const request = exchange.request(channel, (port) => {
      withdrawals.delete(channel);
      page.postMessage({ channel, port } satisfies FoundPort, [port]);
    });
    // The other end may have asked before: then the port has been granted within the request.
    if (withdrawals.has(channel)) withdrawals.set(channel, request);
  };
  // Browsers that tell of it end so what a page has asked for that was killed.
  page.addEventListener('close', () => {
    for (const channel of [...withdrawals.keys()]) withdraw(channel);
  });
}
