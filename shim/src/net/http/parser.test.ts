import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, testSeeds } from '../testing/random.ts';
import { binaryString, bytesOf } from './byte-strings.ts';
import { MessageParser } from './parser.ts';

type Kind = 'request' | 'response';

/** What the parser finds in a text that arrives in pieces, with adjacent parts of a body joined. */
function parse(kind: Kind, text: string, pieceSize = (): number => Infinity): unknown[] {
  const parser = new MessageParser(kind);
  const found: unknown[] = [];
  for (let rest = bytesOf(text); rest.length > 0;) {
    const piece = rest.subarray(0, pieceSize());
    rest = rest.subarray(piece.length);
    for (const event of parser.push(piece)) {
      if (event.type === 'head') found.push(event.head);
      else if (event.type === 'end') found.push(event.trailers);
      else if (event.type === 'error') found.push({ failure: event.error.failure });
      else if (typeof found.at(-1) !== 'string') found.push(binaryString(event.bytes));
      else found.push(`${String(found.pop())}${binaryString(event.bytes)}`);
    }
  }
  parser.free();
  return found;
}

const samples: Record<Kind, string> = {
  request:
    '\r\nBREW /caf\xc3\xa9?a=b HTTP/1.1\r\nHost: web\r\nEmpty:\r\nX: \xc3\xa0 \t\r\nTransfer-Encoding: chunked\r\n\r\n' +
    '3;name=value\r\nabc\r\n1\r\nd\r\n0\r\nSum: 1\r\n\r\n' +
    'POST / HTTP/1.1\r\nConnection: upgrade\r\nUpgrade: h2c\r\nContent-Length: 2\r\n\r\nok' +
    'GET / HTTP/1.0\r\n\r\n',
  response:
    'HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\nContent-Length: 2, 2\n\nok' +
    'HTTP/1.1 404 Not Found\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\nSum: 1\r\n\r\n',
};

test('requests may have any method, bytes above 127, trailers, and an upgrade that is ignored', () => {
  const request = { status: 0, statusText: '', version: '1.1', keepAlive: true };
  const headers = (text: string): string[][] => text.split(',').map((line) => line.split('='));
  assert.deepEqual(parse('request', samples.request), [
    {
      ...{ ...request, method: 'BREW', target: '/caf%C3%A9?a=b' },
      headers: headers('Host=web,Empty=,X=\xc3\xa0,Transfer-Encoding=chunked'),
    },
    'abcd',
    [['Sum', '1']],
    {
      ...{ ...request, method: 'POST', target: '/' },
      headers: headers('Connection=upgrade,Upgrade=h2c,Content-Length=2'),
    },
    'ok',
    [],
    { ...request, method: 'GET', target: '/', version: '1.0', keepAlive: false, headers: [] },
    [],
  ]);
});

test('a head may be as large as the limit, and no larger', () => {
  for (const [kind, start, limit] of [
    ['request', 'GET / HTTP/1.1\r\nX: ', 64 * 1024],
    ['response', 'HTTP/1.1 204 OK\r\nX: ', 256 * 1024],
  ] as const) {
    const sized = (size: number): string => `${start.padEnd(size - 4, 'x')}\r\n\r\n`;
    assert.equal(parse(kind, sized(limit).repeat(2)).length, 4);
    assert.deepEqual(parse(kind, sized(limit + 1)), [{ failure: 'head-too-large' }]);
  }
});

for (const seed of testSeeds(4)) {
  test(`damaged messages parse the same however they are split (seed ${seed})`, () => {
    const random = seededRandom(seed);
    const below = (limit: number): number => Math.floor(random() * limit);
    for (let round = 0; round < 300; round++) {
      const kind = round % 2 === 0 ? 'request' : 'response';
      let text = samples[kind];
      for (let changes = below(4); changes > 0; changes--) {
        const at = below(text.length);
        const inserted = ['', '\r', '\n', ' ', ':', '0', String.fromCharCode(below(256))][below(7)];
        text = text.slice(0, at) + (inserted ?? '') + text.slice(at + below(3));
      }
      const split = parse(kind, text, () => 1 + below(9));
      assert.deepEqual(split, parse(kind, text), JSON.stringify(text));
    }
  });
}
