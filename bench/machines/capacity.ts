/**
 * The suite `capacity`: what idle nodes of one network cost the NATS server that connects them, beside
 * connections that do nothing, and what it costs to move bytes.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { type NatsConnection, wsconnect } from '@nats-io/nats-core';
import { randomId } from '../../shim/src/host/random.ts';
import { testHost } from '../../shim/src/host/testing/hosts.ts';
import { MemoryCarrier } from '../../shim/src/net/carrier/memory.ts';
import { reachByNats } from '../../shim/src/net/carrier/nats/index.ts';
import { MemoryLocks } from '../../shim/src/host/locks.ts';
import { Stack } from '../../shim/src/net/stack.ts';
import { NatsServer } from '../../shim/src/net/testing/nats-server.ts';
import { save, table } from '../support/report.ts';

const counts = (process.env.BACKTAB_NODES ?? '25,50,100').split(',').map(Number);
/** How long the server is watched, in seconds: several rounds of renewals. */
const seconds = 24;
const megabytes = 200;

/** What the server has used: processor time in milliseconds, and its memory in MB. */
function used(server: NatsServer): { readonly cpu: number; readonly memory: number } {
  const of = (file: string): string => readFileSync(`/proc/${server.pid}/${file}`, 'utf8');
  const [user = 0, system = 0] =
    of('stat').split(') ')[1]?.split(' ').slice(11, 13).map(Number) ?? [];
  const memory = Number(/^VmRSS:\s+(\d+)/m.exec(of('status'))?.[1]) / 1024;
  // Ticks are hundredths of a second.
  return { cpu: (user + system) * 10, memory };
}

/** Milliseconds of processor time that the server uses in a second, and its memory. */
async function watched(
  server: NatsServer,
): Promise<{ readonly load: number; readonly memory: number }> {
  const { cpu } = used(server);
  await pause(seconds * 1000);
  const after = used(server);
  return { load: (after.cpu - cpu) / seconds, memory: after.memory };
}

async function node(server: NatsServer, network: string): Promise<() => Promise<void>> {
  const machine = {
    host: testHost,
    id: randomId(testHost),
    carrier: new MemoryCarrier(testHost),
    locks: new MemoryLocks(testHost).holder(),
  };
  const reach = await reachByNats(network, machine, { nats: server.url });
  const { carrier, locks } = reach;
  const stack = await Stack.create({
    host: testHost,
    network,
    carrier,
    locks,
    log: () => undefined,
  });
  return async () => {
    await stack.close('kill');
    await reach.close();
  };
}

const figures = [];
for (const count of counts) {
  const server = await NatsServer.start();
  const connections: NatsConnection[] = [];
  for (let made = 0; made < count; made++)
    connections.push(await wsconnect({ servers: server.url }));
  const bare = await watched(server);
  await Promise.all(connections.map((connection) => connection.close()));
  await server.remove();

  const other = await NatsServer.start();
  const ends = [];
  for (let made = 0; made < count; made++) ends.push(await node(other, 'crowd'));
  const nodes = await watched(other);
  await Promise.all(ends.map((end) => end()));
  await other.remove();
  figures.push({ count, bare, nodes });
  console.error(JSON.stringify(figures.at(-1)));
}

const server = await NatsServer.start();
const [from, to] = [
  await wsconnect({ servers: server.url }),
  await wsconnect({ servers: server.url }),
];
const payload = new Uint8Array(250_000);
const { promise, resolve } = Promise.withResolvers<undefined>();
let left = (megabytes * 1e6) / payload.length;
to.subscribe('bulk', {
  callback: () => {
    left--;
    if (left === 0) resolve(undefined);
  },
});
await to.flush();
const before = used(server).cpu;
for (let sent = 0; sent < megabytes * 1e6; sent += payload.length) {
  from.publish('bulk', payload);
  // So that little waits in the server.
  if (sent % 2e6 === 0) await from.flush();
}
await promise;
const perMegabyte = (used(server).cpu - before) / megabytes;
await Promise.all([from.close(), to.close()]);
await server.remove();

save('capacity', { figures, perMegabyte });
console.log(
  table([
    ['', 'connections: load', 'memory', 'nodes: load', 'memory'],
    ...figures.map(({ count, bare, nodes }) => [
      `${count}`,
      ...[bare, nodes].flatMap(({ load, memory }) => [
        `${load.toFixed(1)} ms/s`,
        `${memory.toFixed(0)} MB`,
      ]),
    ]),
  ]),
);
console.log(`moving 1 MB: ${perMegabyte.toFixed(2)} ms`);
