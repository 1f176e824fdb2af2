import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  socketConstructors,
  type SocketConstructors,
  type TCPSocket,
  type UDPMessage,
} from './direct-sockets.ts';
import type { Stack } from '../stack.ts';
import { memoryNetwork } from '../testing/placements.ts';
import { bytesOf, limited, netError, textOf, timeout, turns } from '../testing/sockets.ts';

async function next<T>(readable: ReadableStream<T>): Promise<T> {
  const reader = readable.getReader();
  const { value, done } = await reader.read();
  reader.releaseLock();
  return done ? assert.fail('the stream has ended') : value;
}

async function write<T>(writable: WritableStream<T>, value: T): Promise<void> {
  const writer = writable.getWriter();
  await writer.write(value);
  writer.releaseLock();
}

const invalidState = { name: 'InvalidStateError' };

suite('Sockets in the shape of the Direct Sockets API', { timeout }, () => {
  /** Runs with the sockets of two nodes, `server` and `page`. */
  const connected = (
    name: string,
    run: (server: SocketConstructors, page: SocketConstructors, stack: Stack) => Promise<void>,
  ): void => {
    test(name, { timeout }, async () => {
      const network = memoryNetwork();
      try {
        const server = await network.node({ name: 'server' });
        const page = await network.node({ name: 'page' });
        await limited(() =>
          run(
            socketConstructors(() => Promise.resolve(server)),
            socketConstructors(() => Promise.resolve(page)),
            page,
          ),
        );
      } finally {
        await network.close();
      }
    });
  };

  connected('a connection: opened, both streams, closed', async (server, page) => {
    const listener = new server.TCPServerSocket('0.0.0.0', { localPort: 7000 });
    const { readable: connections, localPort } = await listener.opened;
    assert.equal(localPort, 7000);
    const near = new page.TCPSocket('server', 7000);
    const there = await near.opened;
    assert.deepEqual(
      [there.remoteAddress, there.remotePort, there.localAddress],
      ['10.0.0.1', 7000, '10.0.0.2'],
    );
    const far = await next<TCPSocket>(connections);
    const here = await far.opened;
    assert.deepEqual([here.remoteAddress, here.remotePort], [there.localAddress, there.localPort]);
    await write(there.writable, bytesOf('ping'));
    assert.equal(textOf(await next(here.readable)), 'ping');
    await write(here.writable, bytesOf('pong'));
    // Into a buffer of the reader's own.
    const reader = there.readable.getReader({ mode: 'byob' });
    const { value } = await reader.read(new Uint8Array(100));
    assert.equal(textOf(value ?? new Uint8Array()), 'pong');
    await assert.rejects(near.close(), invalidState, 'a reader holds the stream');
    reader.releaseLock();

    await near.close();
    await near.closed;
    const ended = here.readable.getReader({ mode: 'byob' });
    assert.equal((await ended.read(new Uint8Array(1))).done, true);
    ended.releaseLock();
    await far.close();
    await listener.close();
    await assert.rejects(new page.TCPSocket('server', 7000).opened, netError('ECONNREFUSED'));
  });

  connected('failures: by name as on the web, by code as in C', async (_server, page) => {
    const refused = new page.TCPSocket('server', 7000);
    await assert.rejects(refused.opened, { name: 'NetworkError', code: 'ECONNREFUSED' });
    await assert.rejects(refused.closed, { name: 'NetworkError' });
    await assert.rejects(refused.close(), invalidState);
    await assert.rejects(new page.TCPSocket('nobody', 1).opened, netError('ENOTFOUND'));
    assert.throws(() => new page.TCPSocket('server', 0), TypeError);
    assert.throws(() => new page.TCPSocket('server', 1, { sendBufferSize: 0 }), TypeError);
    assert.throws(() => new page.TCPSocket('server', 1, { keepAliveDelay: 999 }), TypeError);
    assert.throws(() => new page.TCPServerSocket('server'), TypeError);
    assert.throws(() => new page.UDPSocket({}), TypeError);
    assert.throws(() => new page.UDPSocket({ remoteAddress: 'server' }), TypeError);
    const both = { remoteAddress: 'server', remotePort: 1, localAddress: '0.0.0.0' };
    assert.throws(() => new page.UDPSocket(both), TypeError);
  });

  connected('the options reach the socket', async (server, page, stack) => {
    const listener = new server.TCPServerSocket('::', { localPort: 7000 });
    await listener.opened;
    const socket = new page.TCPSocket('server', 7000, {
      dnsQueryType: 'ipv6',
      receiveBufferSize: 1000,
      keepAliveDelay: 1500,
    });
    assert.equal((await socket.opened).remoteAddress, 'fd00:b7ab::1');
    assert.equal(stack.inspect().connections.length, 1);
    await assert.rejects(
      new page.TCPSocket('server', 7000, { dnsQueryType: 'ipv4' }).opened,
      netError('ECONNREFUSED'),
    );
  });

  connected('datagrams in bound and in connected mode', async (server, page) => {
    const bound = new server.UDPSocket({ localAddress: '0.0.0.0', localPort: 7000 });
    const there = await bound.opened;
    assert.equal(there.remoteAddress, undefined);
    const peer = new page.UDPSocket({ remoteAddress: 'server', remotePort: 7000 });
    const here = await peer.opened;
    assert.deepEqual([here.remoteAddress, here.remotePort], ['10.0.0.1', 7000]);
    await write(here.writable, { data: bytesOf('question') });
    const question = await next<UDPMessage>(there.readable);
    assert.equal(textOf(question.data), 'question');
    assert.deepEqual([question.remoteAddress, question.remotePort], ['10.0.0.2', here.localPort]);
    await write(there.writable, { ...question, data: bytesOf('answer') });
    const answer = await next<UDPMessage>(here.readable);
    assert.deepEqual([textOf(answer.data), answer.remoteAddress], ['answer', undefined]);
    await bound.close();
    // Nobody has bound the port any more, and the sender is told.
    await write(here.writable, { data: bytesOf('lost') });
    await assert.rejects(next(here.readable), netError('ECONNREFUSED'));
    await assert.rejects(peer.closed, netError('ECONNREFUSED'));
  });

  connected('closing a connection lets everything written arrive', async (server, page) => {
    const listener = new server.TCPServerSocket('0.0.0.0', { localPort: 7000 });
    const { readable: connections } = await listener.opened;
    const near = new page.TCPSocket('server', 7000);
    const { writable } = await near.opened;
    const far = await next<TCPSocket>(connections);
    const writer = writable.getWriter();
    // More than the buffers hold, and nobody waits for it to be taken.
    const size = 4 * 1024 * 1024;
    const writing = writer.write(new Uint8Array(size));
    writer.releaseLock();
    const closing = near.close();
    let received = 0;
    for await (const chunk of (await far.opened).readable) received += chunk.length;
    assert.equal(received, size);
    await Promise.all([writing, closing]);
  });

  connected('whatever holds bytes can be sent, and nothing else', async (server, page) => {
    const listener = new server.TCPServerSocket('0.0.0.0', { localPort: 7000 });
    const { readable: connections } = await listener.opened;
    const { writable } = await new page.TCPSocket('server', 7000).opened;
    const { readable } = await (await next<TCPSocket>(connections)).opened;
    const datagrams = await new page.UDPSocket({ remoteAddress: 'server', remotePort: 1 }).opened;
    // cast: JavaScript is not held to the types.
    const writeAny = (value: unknown): Promise<void> => write(writable, value as Uint8Array);
    await writeAny(bytesOf('buffer').buffer);
    assert.equal(textOf(await next(readable)), 'buffer');
    await writeAny(new DataView(bytesOf('a view').buffer, 2));
    assert.equal(textOf(await next(readable)), 'view');
    await assert.rejects(writeAny('text'), TypeError);
    // cast: as above.
    await assert.rejects(write(datagrams.writable, { data: 'text' as unknown as Uint8Array }), {
      name: 'TypeError',
      message: /TextEncoder/,
    });
  });

  connected('datagrams can be sent after a read under way was cancelled', async (server, page) => {
    const bound = new server.UDPSocket({ localAddress: '0.0.0.0', localPort: 7000 });
    const there = await bound.opened;
    const peer = new page.UDPSocket({ localAddress: '0.0.0.0', localPort: 7001 });
    const here = await peer.opened;
    const reader = here.readable.getReader();
    const reading = reader.read();
    await reader.cancel();
    assert.equal((await reading).done, true);
    const to = { remoteAddress: 'page', remotePort: 7001 };
    await write(there.writable, { data: bytesOf('too late'), ...to });
    const back = { remoteAddress: 'server', remotePort: 7000 };
    await turns(5);
    await write(here.writable, { data: bytesOf('still here'), ...back });
    assert.equal(textOf((await next<UDPMessage>(there.readable)).data), 'still here');
    reader.releaseLock();
    await peer.close();
    await assert.rejects(write(here.writable, { data: bytesOf('closed'), ...back }), TypeError);
  });

  connected('no datagram is sent by a node that has left', async (_server, page, stack) => {
    const socket = new page.UDPSocket({ remoteAddress: 'server', remotePort: 7000 });
    const { writable } = await socket.opened;
    await stack.close('kill');
    await assert.rejects(write(writable, { data: bytesOf('lost') }), netError('ENETDOWN'));
    await assert.rejects(socket.closed, netError('ENETDOWN'));
  });

  connected('a listener is closed when its node leaves', async (_server, page, stack) => {
    const listener = new page.TCPServerSocket('0.0.0.0');
    const { readable } = await listener.opened;
    const reading = readable.getReader().read();
    await stack.close('kill');
    assert.equal((await reading).done, true);
    await listener.closed;
  });

  connected(
    'sockets that nobody uses are closed when their node leaves',
    async (_server, page, stack) => {
      const listener = new page.TCPServerSocket('0.0.0.0');
      const datagrams = new page.UDPSocket({ localAddress: '0.0.0.0' });
      await Promise.all([listener.opened, datagrams.opened]);
      await stack.close('kill');
      await listener.closed;
      await assert.rejects(datagrams.closed, netError('ENETDOWN'));
    },
  );

  connected('a datagram without a destination is refused', async (_server, page) => {
    const bound = new page.UDPSocket({ localAddress: '0.0.0.0' });
    const { writable } = await bound.opened;
    await assert.rejects(write(writable, { data: bytesOf('to whom?') }), TypeError);
  });
});
