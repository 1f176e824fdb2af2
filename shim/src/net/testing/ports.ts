import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * Takes a port for this process, if no other test has it and nobody listens there. The UDP port of the
 * same number on 127.0.0.2, which servers do not use, says so to other processes until this one ends.
 */
async function take(port: number): Promise<boolean> {
  const claim = createSocket('udp4');
  const server = createServer();
  try {
    await once(claim.bind(port, '127.0.0.2'), 'listening');
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch {
    claim.close();
    return false;
  }
  claim.unref();
  server.close();
  await once(server, 'close');
  return true;
}

/**
 * Ports that no other test uses, each another one. They are below those that the system gives to
 * connections, so that a server finds its own free again when it is restarted.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    // Above 10080, the highest port that fetch and WebSocket refuse.
    const port = 10_100 + Math.floor(Math.random() * 22_000);
    if (await take(port)) ports.push(port);
  }
  return ports;
}

/** A port of 127.0.0.1 that nobody listens on. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}
