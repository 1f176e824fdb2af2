import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { Stack } from '../stack.ts';
import { endStreams } from './directions.ts';
import { type ByteConnection, type ByteListener, connect, listen } from './streams.ts';
import { defaultTcpOptions } from '../tcp/options.ts';
import { memoryNetwork, type TestNetwork } from '../testing/placements.ts';
import { bytesOf, limited, netError, textOf, timeout, turns, until } from '../testing/sockets.ts';

const LARGE = 8 << 20;

async function textFrom(readable: ReadableStream<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of readable) chunks.push(chunk);
  return textOf(Buffer.concat(chunks));
}

async function firstOf(listener: ByteListener): Promise<ByteConnection> {
  for await (const connection of listener) return connection;
  return assert.fail('the listener has ended');
}

async function writerAfter(
  { writable }: ByteConnection,
  text: string,
): Promise<WritableStreamDefaultWriter<Uint8Array>> {
  const writer = writable.getWriter();
  await writer.write(bytesOf(text));
  return writer;
}

interface Pair {
  readonly network: TestNetwork;
  readonly server: Stack;
  readonly client: Stack;
  readonly near: ByteConnection;
  readonly far: ByteConnection;
}

suite('Connections as streams', { timeout }, () => {
  const paired = (name: string, run: (pair: Pair) => Promise<void>): void => {
    test(name, { timeout }, async () => {
      const network = memoryNetwork();
      try {
        await limited(async () => {
          const server = await network.node({ name: 'server' });
          const client = await network.node({ name: 'page' });
          const listener = await listen(server, { port: 7000 });
          const accepting = firstOf(listener);
          const near = await connect(client, { host: 'server', port: 7000 });
          await run({ network, server, client, near, far: await accepting });
        });
      } finally {
        await network.close();
      }
    });
  };

  paired('carry bytes both ways, and their ends', async ({ near, far, client }) => {
    const sending = near.writable.getWriter();
    await sending.write(bytesOf('request'));
    await sending.close();
    assert.equal(await textFrom(far.readable), 'request');
    const reply = far.writable.getWriter();
    await reply.write(bytesOf('reply'));
    await reply.close();
    assert.equal(await textFrom(near.readable), 'reply');
    await Promise.all([near.closed, far.closed]);
    await until(() => client.inspect().connections.length === 0);
  });

  paired('hold the writer while nobody reads', async ({ near, far }) => {
    const writer = near.writable.getWriter();
    let written = 0;
    const writing = (async () => {
      for (let chunk = 0; chunk < 40; chunk++) {
        await writer.write(new Uint8Array(64 * 1024));
        written++;
      }
      await writer.close();
    })();
    await turns(50);
    // What the near end may send and the far end receive, and not a byte more.
    const { sendBufferSize, receiveBufferSize } = defaultTcpOptions();
    assert.equal(written, (sendBufferSize + receiveBufferSize) / (64 * 1024));
    let received = 0;
    for await (const chunk of far.readable) received += chunk.length;
    await writing;
    assert.equal(received, 40 * 64 * 1024);
  });

  paired('fail on a reset, on both sides of the connection', async ({ near, far }) => {
    await near.writable.abort();
    await assert.rejects(textFrom(far.readable), netError('ECONNRESET'));
    await assert.rejects(far.closed, netError('ECONNRESET'));
    await assert.rejects(near.closed, netError('ECONNABORTED'));
  });

  /** Sends more than the buffers hold, and resolves when the write is blocked. */
  const blockedWriter = async ({ writable }: ByteConnection) => {
    const writer = writable.getWriter();
    const writing = writer.write(new Uint8Array(LARGE));
    await turns(50);
    assert.equal(writer.desiredSize, 0);
    return { writer, writing };
  };

  for (const side of ['connecting', 'accepted']) {
    paired(`reset when a blocked write of the ${side} end is aborted`, async ({ near, far }) => {
      const [sender, receiver] = side === 'connecting' ? [near, far] : [far, near];
      const { writer, writing } = await blockedWriter(sender);
      const reason = new Error('deadline');
      await Promise.all([writer.abort(reason), assert.rejects(writing, reason)]);
      await assert.rejects(sender.closed, netError('ECONNABORTED'));
      await assert.rejects(textFrom(receiver.readable), netError('ECONNRESET'));
    });
  }

  paired("reset when a pipe's signal aborts a blocked write", async ({ near, far }) => {
    const cancelled = Promise.withResolvers<unknown>();
    const source = new ReadableStream<Uint8Array>({
      pull: (chunks) => chunks.enqueue(new Uint8Array(LARGE)),
      cancel: cancelled.resolve,
    });
    const controller = new AbortController();
    const piping = source.pipeTo(near.writable, { signal: controller.signal });
    await turns(50);
    const reason = new Error('deadline');
    controller.abort(reason);
    await assert.rejects(piping, reason);
    assert.equal(await cancelled.promise, reason);
    await assert.rejects(textFrom(far.readable), netError('ECONNRESET'));
  });

  paired('stay usable after the signal of a pipe that was refused', async ({ near, far }) => {
    const writer = near.writable.getWriter();
    const controller = new AbortController();
    const piping = new ReadableStream().pipeTo(near.writable, { signal: controller.signal });
    controller.abort();
    await assert.rejects(piping, TypeError);
    const writing = writer.write(new Uint8Array(LARGE)).then(() => writer.close());
    assert.equal((await textFrom(far.readable)).length, LARGE);
    await writing;
  });

  paired('reset when a write blocks after the abort', async ({ near, far }) => {
    const writer = await writerAfter(near, 'first');
    const writing = writer.write(new Uint8Array(LARGE));
    await Promise.all([writer.abort(), assert.rejects(writing, { name: 'AbortError' })]);
    await assert.rejects(textFrom(far.readable), netError('ECONNRESET'));
  });

  paired('deliver a blocked write before the end of the stream', async ({ near, far }) => {
    (await blockedWriter(near)).writer.releaseLock();
    endStreams(near.readable, near.writable);
    assert.equal((await textFrom(far.readable)).length, LARGE);
    await near.closed;
  });

  paired('abort a close that waits for a blocked write', async ({ near, far }) => {
    const { writer, writing } = await blockedWriter(near);
    writer.releaseLock();
    endStreams(near.readable, near.writable);
    await Promise.all([near.writable.abort(), assert.rejects(writing, { name: 'AbortError' })]);
    await assert.rejects(textFrom(far.readable), netError('ECONNRESET'));
  });

  paired('let the peer go on after reading was cancelled', async ({ near, far }) => {
    await near.readable.cancel();
    const writer = far.writable.getWriter();
    await writer.write(new Uint8Array(3 * 1024 * 1024));
    await writer.close();
    await near.writable.close();
    await Promise.all([near.closed, textFrom(far.readable), far.closed]);
  });

  paired('keep sending when a read under way is cancelled', async ({ near, far }) => {
    const reader = near.readable.getReader();
    const reading = reader.read();
    await turns(5);
    await reader.cancel();
    assert.equal((await reading).done, true);
    await turns(5);
    const writer = near.writable.getWriter();
    await writer.write(bytesOf('still here'));
    await writer.close();
    assert.equal(await textFrom(far.readable), 'still here');
    await far.writable.close();
    await Promise.all([near.closed, far.closed]);
  });

  paired('tell of a lost connection that nobody reads', async ({ near, far }) => {
    await (await writerAfter(far, 'last words')).abort();
    await assert.rejects(near.closed, netError('ECONNRESET'));
    // What had arrived is still there.
    const reader = near.readable.getReader();
    assert.equal(textOf((await reader.read()).value ?? new Uint8Array()), 'last words');
    await assert.rejects(reader.read(), netError('ECONNRESET'));
  });

  paired(
    'end in order when the peer has ended first, and its node too',
    async ({ near, far, server, client }) => {
      const writer = await writerAfter(far, 'bye');
      await writer.close();
      far.close();
      await server.close('exit');
      await until(() => client.inspect().connections.length === 0);
      assert.equal(await textFrom(near.readable), 'bye');
      await near.writable.close();
      await near.closed;
    },
  );

  paired('end the attempt to connect with its stack', async ({ network, client }) => {
    const full = await network.node({ name: 'full' });
    await listen(full, { port: 7000, options: { backlog: 1 } });
    for (let waiting = 0; waiting < 2; waiting++)
      await connect(client, { host: 'full', port: 7000 });
    const failing = assert.rejects(
      connect(client, { host: 'full', port: 7000 }),
      netError('ECONNABORTED'),
    );
    await until(() => full.inspect().counters.handshakesDropped > 0);
    await client.close('kill');
    await failing;
  });

  test('end the iteration when the listener closes', { timeout }, async () => {
    const stack = Stack.loopback(testHost);
    const listener = await listen(stack, { host: '127.0.0.1', port: 7000 });
    setTimeout(() => listener.close(), 10);
    for await (const connection of listener)
      assert.fail(`somebody connected from port ${connection.remote.port}`);
  });

  test('try every address of a host and fail with the last reason', { timeout }, async () => {
    const stack = Stack.loopback(testHost);
    const listener = await listen(stack, { host: '::1', port: 7000 });
    const near = await connect(stack, { host: 'localhost', port: 7000 });
    assert.equal(near.remote.address.family, 'ipv6');
    near.close();
    listener.close();
    await assert.rejects(
      connect(stack, { host: 'localhost', port: 7000 }),
      netError('ECONNREFUSED'),
    );
    await assert.rejects(connect(stack, { host: 'nobody', port: 7000 }), netError('ENOTFOUND'));
    await assert.rejects(listen(stack, { host: 'nobody', port: 7000 }), netError('EINVAL'));
  });
});
