/** Runs a package's client, such as `query` and `transaction`, in the test's process, where its callbacks are. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { sleep } from '../server/timers.ts';
import type { ServerDescription } from './protocol.ts';

type Client = Record<string, (...args: unknown[]) => Promise<unknown>>;

/**
 * Returns the client's methods, whose first call loads it.
 *
 * @param generation - Changes with each test.
 */
export function clientOf(
  { host, port, url, client }: ServerDescription,
  exited: Promise<void>,
  generation: () => number,
): Client {
  if (client === undefined) return {};
  let loaded: Client | undefined;
  const call = async (method: string, args: unknown[]): Promise<unknown> => {
    // cast: release/servers/client.ts builds it, and its argument is an `Endpoint` of ports/shared/client.
    loaded ??= (
      createRequire(client.beside)('./client-node.cjs') as { clientOf(endpoint: object): Client }
    ).clientOf({ url, exited, generation, sleep, connect: () => open(host, port) });
    return await loaded[method]?.(...args);
  };
  return Object.fromEntries(
    client.methods.map((method) => [method, (...args) => call(method, args)]),
  );
}

async function open(host: string, port: number): Promise<object> {
  const socket = connect({ host, port, noDelay: true });
  await once(socket, 'connect');
  return {
    readable: new ReadableStream<Uint8Array>({
      start(controller) {
        const fail = (): void =>
          controller.error(
            Object.assign(new Error('the connection was closed'), { code: 'ECONNRESET' }),
          );
        socket.on('data', (chunk: Buffer) => controller.enqueue(chunk));
        socket.on('error', fail).on('end', fail).on('close', fail);
      },
      cancel: () => void socket.removeAllListeners('data'),
    }),
    writable: new WritableStream<Uint8Array>({
      write: (chunk) => void socket.write(chunk),
      close: () => void socket.end(),
    }),
    [Symbol.for('backtab.set-referenced.1')]: (isReferenced: boolean) =>
      isReferenced ? socket.ref() : socket.unref(),
  };
}
