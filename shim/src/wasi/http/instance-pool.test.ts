import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { ManualHost, testHost } from '../../host/testing/hosts.ts';
import { textResponse, type Exchange } from '../../net/http/exchange.ts';
import { HttpServer } from '../../net/http/server.ts';
import { RawClient } from '../../net/http/testing/raw-client.ts';
import { Stack } from '../../net/stack.ts';
import { turns, until } from '../../net/testing/sockets.ts';
import { InstancePool, type HandlerInstance } from './instance-pool.ts';

/** An instance that blocks until the test lets it answer. */
class BlockingInstance implements HandlerInstance {
  hasEnded = false;
  finish: (() => void) | undefined;

  handle(exchange: Exchange): Promise<void> {
    return new Promise((resolve) => {
      this.finish = () => {
        this.finish = undefined;
        void exchange.respond(textResponse(200, 'done'));
        resolve();
      };
    });
  }

  recycle(): boolean {
    return !this.hasEnded;
  }

  end(): void {
    this.hasEnded = true;
    this.finish?.();
  }
}

/** @param memories - how many instances can ever be made */
async function start(context: TestContext, limit: number, memories = Infinity) {
  const stack = Stack.loopback(testHost);
  context.after(() => stack.close('kill'));
  const clock = new ManualHost();
  const instances: BlockingInstance[] = [];
  const create = (): Promise<HandlerInstance> => {
    if (instances.length === memories) return Promise.reject(new RangeError('out of memory'));
    const instance = new BlockingInstance();
    instances.push(instance);
    return Promise.resolve(instance);
  };
  const pool = new InstancePool(await create(), {
    create,
    limit,
    host: clock,
    report: () => undefined,
  });
  await HttpServer.listen(stack, { port: 80, handle: (exchange) => pool.submit(exchange) });
  return {
    instances,
    ask: () => RawClient.open(stack, '127.0.0.1', 'GET / HTTP/1.0\r\n\r\n'),
    advance: (ms: number) => clock.advance(ms, () => turns(3)),
  };
}

test('a handler whose client has left is stopped only if other requests wait', async (context) => {
  const { instances, ask, advance } = await start(context, 2);
  const [gone] = [await ask(), await ask()];
  await until(() => instances[1]?.finish !== undefined);
  gone.close();
  await advance(60_000);
  const ended = (): boolean[] => instances.map(({ hasEnded }) => hasEnded);
  assert.deepEqual(ended(), [false, false]);
  await ask();
  await turns(2);
  await advance(5000);
  assert.deepEqual(ended(), [true, false, false]);
});

test('idle instances are ended, except for one', async (context) => {
  const { instances, ask, advance } = await start(context, 3);
  await Promise.all([ask(), ask(), ask()]);
  await until(() => instances[2]?.finish !== undefined);
  for (const { finish } of instances) finish?.();
  await turns(2);
  await advance(10_000);
  assert.equal(instances.filter(({ hasEnded }) => !hasEnded).length, 1);
});

test('without memory, requests wait for another instance, or get 503 if there is none', async (context) => {
  const { instances, ask } = await start(context, 9, 1);
  const [first, second, third] = [await ask(), await ask(), await ask()];
  await turns(5);
  instances[0]?.finish?.();
  assert.match(await first.read(), /^HTTP\/1.1 200 /);
  await until(() => instances[0]?.finish !== undefined);
  instances[0]?.end();
  assert.match(await second.read(), /^HTTP\/1.1 200 /);
  assert.match(await third.read(), /^HTTP\/1.1 503 /);
});
