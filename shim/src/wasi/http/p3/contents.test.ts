import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Future } from '../../../abi/async/future.ts';
import type { Stream } from '../../../abi/async/stream.ts';
import { Body } from '../../../net/http/body.ts';
import { untilReady } from '../../../net/readiness.ts';
import { bytesOf } from '../../../net/testing/sockets.ts';
import { NetworkContents, ProgramContents, type Result, type Trailers } from './contents.ts';

const consume = (body: Body): readonly [Stream<Uint8Array>, Future<Trailers>] =>
  new NetworkContents('response', body).consume(Future.of<Result>({ tag: 'ok' }));

test('the result of a transmission tells of a wrong length, and of trailers that are an error', async () => {
  const complete: Trailers = { tag: 'ok', val: undefined };
  const failed: Trailers = { tag: 'err', val: { tag: 'loop-detected' } };
  const sized: Result = { tag: 'err', val: { tag: 'HTTP-request-body-size', val: 3n } };
  for (const [length, trailers, expected] of [
    [3, complete, { tag: 'ok' }],
    [2, complete, sized],
    [4, complete, sized],
    [undefined, failed, failed],
  ] as const) {
    const [stream] = consume(Body.of(bytesOf('abc')));
    const contents = new ProgramContents('request', stream, Future.of<Trailers>(trailers));
    contents.send(length).onsent();
    assert.deepEqual(await contents.transmitted.read(), expected);
  }
});

test('a body that is passed on is cancelled when its receiver has gone', async () => {
  const source = new Body();
  new ProgramContents('response', ...consume(source)).send(undefined).body.cancel();
  await untilReady(source.closed);
  assert(source.isCancelled);
});

test('a GET has a body if the program has given a stream, even before its first write', () => {
  const [stream, trailers] = consume(new Body());
  assert(!new ProgramContents('request', stream, trailers).send(undefined).body.isUnusedBy('GET'));
  const { future } = Future.withResolvers<Trailers>();
  assert(new ProgramContents('request', undefined, future).send(undefined).body.isUnusedBy('GET'));
});

test('trailers arrive although the stream was dropped', async () => {
  const body = new Body();
  const [stream, trailers] = consume(body);
  stream.drop();
  body.finish([['Sum', '1']]);
  const result = await trailers.read();
  assert(result.tag === 'ok' && result.val?.has('sum'));
});
