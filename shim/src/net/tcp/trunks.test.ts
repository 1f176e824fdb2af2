import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { ManualHost, testHost } from '../../host/testing/hosts.ts';
import type { Carrier } from '../carrier/carrier.ts';
import { MemoryCarrier } from '../carrier/memory.ts';
import { hasTwoEnds, isTrunk } from '../directory/directory.ts';
import { MemoryLocks } from '../../host/locks.ts';
import type { Stack } from '../stack.ts';
import { memoryNetwork, TestNetwork } from '../testing/placements.ts';
import {
  accepted,
  at,
  bytesOf,
  type Connected,
  connected,
  limited,
  listening,
  receiveExactly,
  sendAll,
  textOf,
  timeout,
  turns,
} from '../testing/sockets.ts';

/**
 * A carrier that counts what nodes post, how much of it on channels of single connections, and the ends
 * of trunks that are open. Its trunks lead nowhere for nodes that know of none.
 */
class CountingCarrier implements Carrier {
  readonly #base = new MemoryCarrier(testHost);
  readonly #hasTrunks: boolean;
  posted = 0;
  postedAside = 0;
  trunkEnds = 0;

  constructor(hasTrunks: boolean) {
    this.#hasTrunks = hasTrunks;
  }

  open(...[name, receive]: Parameters<Carrier['open']>): ReturnType<Carrier['open']> {
    if (isTrunk(name) && !this.#hasTrunks) return { post: () => undefined, close: () => undefined };
    const channel = this.#base.open(name, receive);
    if (isTrunk(name)) this.trunkEnds++;
    return {
      post: (frame) => {
        this.posted++;
        if (!isTrunk(name) && hasTwoEnds(name)) this.postedAside++;
        channel.post(frame);
      },
      close: () => {
        if (isTrunk(name)) this.trunkEnds--;
        channel.close();
      },
    };
  }
}

async function connectPairs(client: Stack, server: Stack, count: number): Promise<Connected[][]> {
  const listener = await listening(server, 'ipv4', 7000);
  const pairs: Connected[][] = [];
  for (let i = 0; i < count; i++) {
    const near = await connected(client, at('10.0.0.1', 7000));
    pairs.push([near, await accepted(listener)]);
    await turns(2);
  }
  return pairs;
}

/** Says something on each connection in one turn, in both directions; returns how many messages that took. */
async function talk(carrier: CountingCarrier, pairs: readonly Connected[][]): Promise<number> {
  const before = carrier.posted;
  for (const side of [0, 1]) {
    const texts = pairs.map((_, i) => `${side} says ${i}`);
    await Promise.all(
      pairs.map((ends, i) => sendAll(ends[side] ?? assert.fail(), bytesOf(texts[i] ?? ''))),
    );
    for (const [i, text] of texts.entries()) {
      const other = pairs[i]?.[1 - side] ?? assert.fail();
      assert.equal(textOf(await receiveExactly(other, text.length)), text);
    }
  }
  return carrier.posted - before;
}

suite('Trunks', { timeout }, () => {
  test('carry what many connections say at once in few messages', () =>
    limited(async () => {
      const carrier = new CountingCarrier(true);
      const network = memoryNetwork(carrier);
      try {
        // A clock that stands still: the stack's timers post messages, too.
        const clock = new ManualHost();
        const [server, client] = [
          await network.node({ host: clock }),
          await network.node({ host: clock }),
        ];
        const pairs = await connectPairs(client, server, 50);
        const messages = await talk(carrier, pairs);
        assert(messages < 8, `${messages} messages for 100 texts`);
        // Large frames keep their place among the small ones.
        const [, , [near, far] = []] = pairs;
        const text = 'a text that is long'.repeat(10_000);
        const parts = [text.slice(0, 5), text.slice(5, 150_000), text.slice(150_000)];
        const sent = (async () => {
          for (const part of parts) await sendAll(near ?? assert.fail(), bytesOf(part));
        })();
        assert.equal(textOf(await receiveExactly(far ?? assert.fail(), text.length)), text);
        await sent;
        assert.equal(server.inspect().counters.badFrames, 0);
      } finally {
        await network.close();
      }
    }));

  test('carry the frames of many busy connections in two messages', () =>
    limited(async () => {
      const carrier = new CountingCarrier(true);
      const network = memoryNetwork(carrier);
      try {
        const host = new ManualHost();
        const [server, client] = [await network.node({ host }), await network.node({ host })];
        const pairs = await connectPairs(client, server, 50);
        for (let round = 0; round < 12; round++) await talk(carrier, pairs);
        // Two in each direction.
        assert.equal(await talk(carrier, pairs), 4);
      } finally {
        await network.close();
      }
    }));

  test('take over the connections that were there before', () =>
    limited(async () => {
      const carrier = new CountingCarrier(true);
      const network = memoryNetwork(carrier);
      try {
        const [server, client] = [await network.node(), await network.node()];
        const pairs = await connectPairs(client, server, 3);
        // Answers to handshakes came before the trunk.
        assert.notEqual(carrier.postedAside, 0);
        await talk(carrier, pairs);
        const before = carrier.postedAside;
        await talk(carrier, pairs);
        assert.equal(carrier.postedAside, before);
        assert.equal(server.inspect().counters.badFrames, 0);
      } finally {
        await network.close();
      }
    }));

  test('are not needed by nodes that know of none', () =>
    limited(async () => {
      const carrier = new CountingCarrier(false);
      const network = memoryNetwork(carrier);
      try {
        const [server, client] = [await network.node(), await network.node()];
        const pairs = await connectPairs(client, server, 10);
        assert((await talk(carrier, pairs)) >= 20);
      } finally {
        await network.close();
      }
    }));

  test('leave nodes in peace that have no connection any more', () =>
    limited(async () => {
      const clock = new ManualHost();
      const locks = new MemoryLocks(testHost);
      let looks = 0;
      const network = new TestNetwork(new MemoryCarrier(testHost), () => {
        const holder = locks.holder();
        const query = holder.query.bind(holder);
        holder.query = (prefix) => {
          looks++;
          return query(prefix);
        };
        return holder;
      });
      try {
        const [server, client] = [
          await network.node({ host: clock }),
          await network.node({ host: clock }),
        ];
        const [[near, far] = []] = await connectPairs(client, server, 1);
        const looksInTenSeconds = async (): Promise<number> => {
          const before = looks;
          await clock.advance(10_000, () => turns(2));
          return looks - before;
        };
        assert.notEqual(await looksInTenSeconds(), 0);
        near?.socket.close();
        far?.socket.close();
        await turns(20);
        assert.equal(await looksInTenSeconds(), 0);
      } finally {
        await network.close();
      }
    }));

  test('end with either node', () =>
    limited(async () => {
      const carrier = new CountingCarrier(true);
      const network = memoryNetwork(carrier);
      try {
        const [server, client] = [await network.node(), await network.node()];
        await connectPairs(client, server, 5);
        assert.equal(carrier.trunkEnds, 2);
        await client.close('kill');
        await turns(20);
        assert.equal(carrier.trunkEnds, 0);
      } finally {
        await network.close();
      }
    }));
});
