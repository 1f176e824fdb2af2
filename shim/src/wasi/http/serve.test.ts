import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse, print } from '@bytecodealliance/jco-transpile/wasm-tools';
import { testHost } from '../../host/testing/hosts.ts';
import { RawClient } from '../../net/http/testing/raw-client.ts';
import {
  accepted,
  bytesOf,
  limited,
  listening,
  receiveAll,
  receiveExactly,
  sendAll,
  textOf,
  until,
} from '../../net/testing/sockets.ts';
import { withHandlers, type HandlerNetwork } from './testing/handler-node.ts';
import { handler, piper, service } from './testing/programs.ts';

const program = await handler();
const FRESH = '1111\n';

type Text = (path: string, init?: RequestInit) => Promise<string>;

function handlerTest(
  name: string,
  run: (handlers: HandlerNetwork, text: Text) => Promise<void>,
): void {
  test(name, () =>
    withHandlers((handlers) =>
      limited(() =>
        run(handlers, async (path, init) => {
          const response = await handlers.fetch(`http://web${path}`, init);
          return `${response.ok ? '' : `${response.status} `}${await response.text()}`;
        }),
      ),
    ),
  );
}

/** Begins an echo, which keeps its instance busy until the client ends the body. */
async function beginEcho({ client }: HandlerNetwork): Promise<RawClient> {
  const head = 'POST /echo HTTP/1.1\r\nHost: web\r\nTransfer-Encoding: chunked\r\n\r\n';
  return RawClient.open(await client, 'web', `${head}1\r\nx\r\n`);
}

for (const [how, definitions, instantiations] of [
  ['by a reset', '', 1],
  [
    'by instantiating, if it changes a table',
    '(table 1 funcref) (func (table.set (i32.const 0) (ref.null func)))',
    3,
  ],
] as const) {
  handlerTest(`each request gets a fresh instance ${how}`, async (handlers, text) => {
    const spy = test.mock.method(WebAssembly, 'instantiate');
    await handlers.serve(await handler(definitions));
    const modules = spy.mock.callCount();
    assert.deepEqual([await text('/'), await text('/'), await text('/')], [FRESH, FRESH, FRESH]);
    assert.equal(spy.mock.callCount(), instantiations * modules);
    spy.mock.restore();
  });
}

handlerTest('an instance serves as many requests as the option says', async (handlers, text) => {
  await handlers.serve(program, { requestsPerInstance: 2 });
  assert.deepEqual([await text('/'), await text('/'), await text('/')], [FRESH, '1222\n', FRESH]);
});

handlerTest(
  'a handler that fails gives status 500 for that request alone',
  async (handlers, text) => {
    const node = await handlers.serve(program);
    const bystander = await beginEcho(handlers);
    await bystander.read(/x/);
    assert.equal(await text('/trap'), '500 The handler trapped.\n');
    assert.equal(await text('/quit'), '500 The handler exited with status 1 without a response.\n');
    assert.equal(await text('/nothing'), '500 The handler returned without a response.\n');
    await assert.rejects(text('/unfinished'), /closed the connection before/);
    assert.equal(await text('/'), FRESH);
    await bystander.send('1\r\ny\r\n0\r\n\r\n');
    await bystander.read(/y\r\n0\r\n\r\n/);
    await until(() =>
      /^backtab: GET \/trap: the handler trapped: unreachable\n +at /m.test(node.output()),
    );
  },
);

handlerTest('a trap on a chained stack is reported with its cause', async (handlers, text) => {
  const chained = `(table (export "__indirect_function_table") 1 funcref) (elem (i32.const 0) $base)
    (func $base (param i32) (drop (i32.div_u (i32.const 1) (local.get 0))))
    (func (export "backtab:stack-base") (result i32) (i32.const 0))`;
  const onNewStack = '(call_indirect (param i32) (i32.const 0) (i32.const 0))';
  const node = await handlers.serve(await handler(chained, onNewStack));
  assert.equal(await text('/trap'), '500 The handler trapped.\n');
  await until(() => node.output().includes('trapped'));
  assert.match(node.output(), /the handler trapped: .*by zero/);
});

handlerTest('requests beyond the limit wait for an instance', async (handlers, text) => {
  await handlers.serve(program, { maxInstances: 2 });
  const [first, second] = [await beginEcho(handlers), await beginEcho(handlers)];
  await Promise.all([first.read(/x/), second.read(/x/)]);
  let answer: string | undefined;
  void text('/').then((got) => (answer = got));
  // Round trips, in which a third instance would have answered.
  for (let round = 0; round < 20; round++)
    await first.send('1\r\ny\r\n').then(() => first.read(/y/));
  assert.equal(answer, undefined);
  second.tcp.reset('ECONNABORTED');
  await until(() => answer === FRESH);
});

handlerTest('a large body streams through a handler', async (handlers, text) => {
  await handlers.serve(program);
  const body = Array.from({ length: 700_000 }, (_, index) => index).join();
  assert((await text('/echo', { method: 'POST', body })) === body);
});

handlerTest('a handler reaches another node by name', async (handlers, text) => {
  await handlers.serve(program, { name: 'backend' });
  await handlers.serve(program);
  assert.deepEqual([await text('/proxy'), await text('/proxy')], [FRESH, FRESH]);
});

handlerTest('the port is an option, and the policy applies to it', async (handlers, text) => {
  await handlers.serve(program, { httpPort: 8080, policy: { bind: ['10.0.0.0/16:8080'] } });
  assert.equal(await text(':8080/'), FRESH);
  await assert.rejects(handlers.serve(program, { name: 'other', policy: { bind: [] } }), {
    code: 'EACCES',
  });
});

handlerTest(
  'after SIGTERM, requests in flight are completed, or stopped if they take too long',
  async (handlers, text) => {
    const node = await handlers.serve(program);
    const request = 'GET /forever HTTP/1.0\r\n\r\n';
    const endless = await RawClient.open(await handlers.client, 'web', request);
    const client = await beginEcho(handlers);
    await client.read(/x/);
    const stopped = node.stop();
    await assert.rejects(text('/'), /cannot fetch/);
    await client.send('1\r\ny\r\n0\r\n\r\n');
    await client.read(/y\r\n0\r\n\r\n/);
    assert.deepEqual(await stopped, { kind: 'exit', status: 0 });
    assert.match(await endless.read(), /^HTTP\/1.1 500 [^]*was stopped/);
  },
);

handlerTest('a handler for WASI 0.2.0 runs', async (handlers, text) => {
  const older = (await print(program)).replaceAll('@0.2.12', '@0.2.0');
  await handlers.serve(new Uint8Array(await parse(older)));
  assert.equal(await text('/'), FRESH);
});

handlerTest('the trace shows the calls of wasi:http', async (handlers, text) => {
  const lines: string[] = [];
  await handlers.serve(program, { name: 'backend' });
  await handlers.serve(program, {
    trace: { clock: testHost, packages: ['http'], write: (line) => lines.push(line) },
  });
  assert.equal(await text('/proxy'), FRESH);
  const trace = lines.join('\n');
  assert.match(trace, /^incoming-request#1.path-with-query\(\) = "\/proxy" /m);
  assert.match(trace, /^future-incoming-response#1.get\(\) = ok ok incoming-response#1 /m);
});

handlerTest(
  'a 0.3 service streams, forwards and traps, each time in a fresh instance',
  async (handlers, text) => {
    const binary = await service();
    await handlers.serve(binary);
    assert.equal(await text('/proxy'), '500 The handler failed with DNS-error.\n');
    await handlers.serve(binary, { name: 'backend' });
    assert.equal(await text('/trap'), '500 The handler trapped.\n');
    for (const path of ['/echo', '/proxy']) {
      const head = `POST ${path} HTTP/1.1\r\nHost: web\r\nTransfer-Encoding: chunked\r\n\r\n`;
      const client = await RawClient.open(await handlers.client, 'web', `${head}1\r\nx\r\n`);
      await client.read(/^HTTP\/1.1 200 [^]*\r\nx\r\n/);
      assert.equal(await text(path, { method: 'PUT', body: 'meanwhile' }), 'meanwhile');
      await client.send('0\r\nsum: 1\r\n\r\n');
      assert.equal(await client.read(/\r\n\r\n/), '0\r\nsum: 1\r\n\r\n');
    }
  },
);

for (const requestsPerInstance of [1, 2]) {
  handlerTest(
    `a trap closes the pipes of its instance, which has ${requestsPerInstance} requests, and no others`,
    async (handlers, text) => {
      const peer = await handlers.client;
      const listener = await listening(peer, 'ipv4', 7);
      const binary = await piper(peer.address('ipv4')?.parts ?? []);
      await handlers.serve(binary, { requestsPerInstance, maxInstances: 1 });
      const upload = await beginEcho(handlers);
      assert.match(await upload.read(/x/), /^HTTP\/1.1 200 /);
      const earlier = await accepted(listener);
      assert.equal(await text('/trap'), '500 The handler trapped.\n');
      assert.equal(textOf(await receiveAll(await accepted(listener))), '');
      if (requestsPerInstance === 1) {
        await sendAll(earlier, bytesOf('ping'));
        assert.equal(textOf(await receiveExactly(earlier, 4)), 'ping');
      } else {
        assert.equal(textOf(await receiveAll(earlier)), '');
      }
      await upload.send('1\r\ny\r\n0\r\n\r\n');
      await upload.read(/y\r\n0\r\n\r\n/);
    },
  );
}
