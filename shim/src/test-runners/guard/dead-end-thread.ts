/**
 * Listens where the variables of a test without servers lead, and refuses each client in its own protocol. It is a
 * thread, because a test in the runner's main thread may wait for a client synchronously.
 */
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import type { Ports } from './guard.ts';

const MESSAGE = `backtab: ${String(workerData)}`;

/** The length of PostgreSQL's requests for encryption. */
const ENCRYPTION_REQUEST_BYTES = 8;

/** After an error in these, or a close, node-redis would connect again for ever. */
const redisHandshake: Readonly<Record<string, string>> = {
  HELLO: '%0',
  AUTH: '+OK',
  CLIENT: '+OK',
  SELECT: '+OK',
};

const refusals: Record<keyof Ports, (socket: Socket) => unknown> = {
  postgres(socket) {
    const error = Buffer.from(`E....SFATAL\0VFATAL\0C28000\0M${MESSAGE}\0\0`);
    error.writeUInt32BE(error.length - 1, 1);
    socket.on('data', ({ length }) =>
      length === ENCRYPTION_REQUEST_BYTES ? socket.write('N') : socket.end(error),
    );
  },
  mysql(socket) {
    // Error 1130, which a server sends in place of its greeting.
    const error = Buffer.from(`....\xff\x6a\x04${MESSAGE}`, 'latin1');
    error.writeUInt32LE(error.length - 4);
    socket.end(error);
  },
  redis(socket) {
    socket.on('data', (bytes) => {
      const commands = Array.from(
        String(bytes).matchAll(/^\*\d+\r\n\$\d+\r\n(\w+)/gm),
        ([, name]) => name,
      );
      for (const name of commands.length > 0 ? commands : ['inline'])
        socket.write(`${redisHandshake[String(name).toUpperCase()] ?? `-ERR ${MESSAGE}`}\r\n`);
    });
  },
  http: (socket) => socket.end(`HTTP/1.0 503 Service Unavailable\r\n\r\n${MESSAGE}\n`),
};

let isPrinted = false;

async function listen([name, refuse]: [string, (socket: Socket) => unknown]): Promise<unknown[]> {
  const server = createServer((socket) => {
    refuse(socket.on('error', () => undefined).resume());
    // The application may hide the error.
    if (!isPrinted) writeSync(2, `${MESSAGE}\n`);
    isPrinted = true;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // cast: it listens on an IP address.
  return [name, (server.address() as AddressInfo).port];
}

void Promise.all(Object.entries(refusals).map(listen)).then((ports) =>
  parentPort?.postMessage(Object.fromEntries(ports)),
);
