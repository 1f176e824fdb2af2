import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withKeepAlive } from './keep-alive.ts';

test('an abort reaches the blocked write of the connection', async () => {
  const blocked = Promise.withResolvers<AbortSignal>();
  const rest = Promise.withResolvers<undefined>();
  const writable = new WritableStream<Uint8Array>({
    write(_, { signal }) {
      blocked.resolve(signal);
      return rest.promise;
    },
  });
  const addresses = { remoteAddress: '', remotePort: 0, localAddress: '', localPort: 0 };
  const connection = withKeepAlive({ readable: new ReadableStream(), writable, ...addresses });
  const writer = connection.writable.getWriter();
  const writing = writer.write(new Uint8Array(1));
  const signal = await blocked.promise;
  const aborting = writer.abort('deadline');
  const reason: unknown = signal.reason;
  rest.resolve(undefined);
  await Promise.all([writing, aborting]);
  assert.equal(reason, 'deadline');
});
