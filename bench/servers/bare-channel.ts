/**
 * A worker that exchanges messages on a bare BroadcastChannel, in place of a node. One answers every
 * message, and another one or a service worker asks.
 */
import { answerWith } from '../support/worker.ts';

/** What a worker is to do. The one that asks resolves to round trips per second. */
export interface Exchange {
  readonly channel: string;
  /** The size of the messages that it sends. */
  readonly bytes: number;
  /** For how long it asks. Without that, it answers. */
  readonly milliseconds?: number;
}

answerWith(async ({ channel: name, bytes, milliseconds }: Exchange) => {
  const channel = new BroadcastChannel(name);
  const send = (): void => channel.postMessage(new ArrayBuffer(bytes));
  if (milliseconds === undefined) {
    channel.onmessage = send;
    return 0;
  }
  const start = performance.now();
  let count = 0;
  for (; performance.now() - start < milliseconds; count++) {
    await new Promise((resolve) => {
      channel.onmessage = resolve;
      send();
    });
  }
  return (count * 1000) / (performance.now() - start);
});
