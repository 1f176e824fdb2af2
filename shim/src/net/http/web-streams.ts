/** Converts between bodies and the streams of the Fetch API. */
import type { Clock } from '../../host/clock.ts';
import { bytesIn } from '../direct-sockets/streams.ts';
import { untilReady } from '../readiness.ts';
import { Body } from './body.ts';
import { asError, stalled } from './errors.ts';
import { afterTimeout } from './wait.ts';

/** The bytes of a body. */
export type ByteStream = ReadableStream<Uint8Array<ArrayBuffer>>;

/**
 * Reads a body as a stream, without its trailers.
 *
 * @param over - called once, when the stream has ended, has failed or was cancelled
 */
export function streamFromBody(body: Body, over: () => void = () => undefined): ByteStream {
  let isOver = false;
  const end = (): void => {
    if (!isOver) over();
    isOver = true;
  };
  return new ReadableStream({
    async pull(controller) {
      await untilReady(body.readable);
      if (isOver) return;
      if (body.available > 0) {
        controller.enqueue(body.take());
        return;
      }
      end();
      if (body.end?.error === undefined) controller.close();
      else controller.error(body.end.error);
    },
    cancel() {
      body.cancel();
      end();
    },
  });
}

/**
 * A body that is filled from a stream as it is read. Cancelling it cancels the stream.
 *
 * @param length - its `Content-Length`
 * @param pause - the longest pause of the stream
 */
export function bodyFromStream(
  stream: ReadableStream,
  length?: number,
  pause?: { readonly clock: Clock; readonly timeoutMs: number | undefined },
): Body {
  const body = new Body({ length });
  const reader = stream.getReader();
  const copy = async (): Promise<void> => {
    while (!body.closed.ready()) {
      const stopTimer =
        pause && afterTimeout(pause.clock, pause.timeoutMs, () => body.fail(stalled()));
      const chunk = await reader.read().finally(stopTimer);
      if (chunk.done) body.finish();
      else body.write(bytesIn(chunk.value), false);
      await untilReady(body.writable);
    }
  };
  copy().catch((error: unknown) => body.fail(asError(error)));
  untilReady(body.closed)
    .then(() => reader.cancel())
    .catch(() => undefined);
  return body;
}
