import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { at, netError } from '../testing/sockets.ts';
import { Destinations } from './destinations.ts';

suite('destinations outside of the browser', () => {
  test('are names, with their ports', () => {
    const allowed = new Destinations(['DB.Example:5432', 'web.example', '*.cdn.example:80-90']);
    const ports = (name: string): readonly number[] =>
      [79, 80, 90, 5432].filter((port) => allowed.allowsName(name, port));
    assert.deepEqual(ports('db.example'), [5432]);
    assert.deepEqual(ports('web.example'), [79, 80, 90, 5432]);
    assert.deepEqual(ports('a.b.cdn.example'), [80, 90]);
    assert.deepEqual(ports('cdn.example'), []);
    assert(allowed.knowsName('db.example') && !allowed.knowsName('example'));
    assert(allowed.saysName('db.example', 5432) && !allowed.saysName('a.cdn.example', 80));
    assert(!allowed.allowsAddress(at('192.0.2.1', 5432)));
  });

  test('are addresses and ranges; "*" is every one, but says none', () => {
    const allowed = new Destinations(['192.0.2.0/24:80', '[2001:db8::1]:80', '*:443']);
    for (const address of ['192.0.2.9', '2001:db8::1']) {
      assert(allowed.saysAddress(at(address, 80)) && !allowed.allowsAddress(at(address, 81)));
      assert(allowed.allowsAddress(at(address, 443)) && !allowed.saysAddress(at(address, 443)));
    }
    assert(allowed.allowsName('any.example', 443) && !allowed.saysName('any.example', 443));
  });

  test("replace the node's name server only with an entry for its port", () => {
    const hostOf = (...entries: string[]) => new Destinations(entries).hostOf(at('127.0.0.1', 53));
    assert.equal(hostOf('localhost', '127.0.0.0/8', '*:53', '192.0.2.1:53'), undefined);
    assert.equal(hostOf('localhost:53'), 'localhost');
    assert.equal(hostOf('127.0.0.1:53'), '127.0.0.1');
  });

  test('match no invalid host name', () => {
    const allowed = new Destinations(['*.example', '*']);
    for (const name of ['other.test\0.example', 'a b.example', '.example', '0x7f.1', '']) {
      assert(!allowed.knowsName(name) && !allowed.allowsName(name, 80), JSON.stringify(name));
    }
  });

  test('are refused when they are neither', () => {
    for (const text of ['', ':80', 'a b', 'a:b', 'a:70000', '::1', '*.', 'http://a', '1.2.3']) {
      assert.throws(() => new Destinations([text]), netError('EINVAL'), text);
    }
  });
});
