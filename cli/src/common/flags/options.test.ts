import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { nodeFields } from '../../../../shim/src/nodejs/description.ts';
import { commandLine } from '../../command-line.ts';
import { completeArguments } from './complete-arguments.ts';
import { ToolError } from '../../../../builder/errors.ts';
import {
  parseArchive,
  parseAs,
  parseDiskFaults,
  parseDiskPath,
  parseFault,
  parseMebibytes,
  parseOrigin,
  parseMount,
  parsePathPair,
  parsePlace,
  parsePolicy,
  parsePublication,
  parseSeconds,
  parseTemporary,
  parseTrace,
  parseVariable,
} from './options.ts';

/** Each value must be refused with a message that repeats the option and the value. */
function refuses(option: string, values: string[], parse: (value: string) => unknown): void {
  for (const value of values) {
    assert.throws(
      () => parse(value),
      (error) => error instanceof ToolError && error.message.startsWith(`${option} ${value}: `),
      `${option} ${JSON.stringify(value)} must be refused`,
    );
  }
}

suite('option values', () => {
  test('names', () => {
    const parse = (value: string) => parseAs(nodeFields.disk, '--disk', value);
    const longest = 'a'.repeat(63);
    for (const name of ['a', 'node-1', '0', longest]) {
      assert.equal(parse(name), name);
    }
    refuses('--disk', ['', 'A', 'a.b', 'a/b', 'ä', ' a', `${longest}a`], parse);
  });

  test('a URL of an archive is refused without its secrets', () => {
    for (const value of [
      'usr=https://me:hunter2@a/x?hunter2',
      '/=https://hunter2@a/x',
      '/usr=https://me:hunter2/x@a/x',
      '/usr=ftp://me:hunter2@a/x',
      'https://me:hunter2@a/x?token=hunter2',
    ]) {
      assert.throws(() => parseArchive(value), { message: /^--archive (?!.*hunter2)/ });
    }
  });

  test('paths on disks', () => {
    assert.deepEqual(parseDiskPath('data'), { network: undefined, disk: 'data', path: undefined });
    assert.deepEqual(parseDiskPath('data:'), { network: undefined, disk: 'data', path: '/' });
    assert.deepEqual(parseDiskPath('demo/kv:a:b/c'), {
      network: 'demo',
      disk: 'kv',
      path: '/a:b/c',
    });
    for (const value of ['', ':', '/data', 'A:x', 'a/b/c:x', './a:x']) {
      assert.throws(() => parseDiskPath(value), /: expected DISK or DISK:PATH/);
    }
  });

  test('addresses', () => {
    const parse = (value: string) => parseAs(nodeFields.ip, '--ip', value);
    assert.equal(parse('10.0.0.7'), '10.0.0.7');
    assert.equal(parse('fd00:b7ab::7'), 'fd00:b7ab::7');
    refuses('--ip', ['', '10.0.0', '10.0.0.256', 'server', '10.0.0.1:80'], parse);
  });

  test('policies', () => {
    const { bind, connect } = parsePolicy('connect=', parsePolicy('bind=*:80,10.0.0.1')) ?? {};
    assert.deepEqual([bind, connect], [['*:80', '10.0.0.1'], []]);
    assert.deepEqual(parsePolicy('bind=*:81', { bind: ['*:80'] }), { bind: ['*:80', '*:81'] });
    refuses('--policy', ['', 'bind', 'send=*', 'connect=x', 'bind=*:80,'], parsePolicy);
  });

  test('faults', () => {
    assert.deepEqual(parseFault('cut', '--cut', 'n1,10.0.0.2'), [['n1', '10.0.0.2']]);
    assert.deepEqual(parseFault('delay', '--delay', 'a,*,50,1.5'), [['a', '*', 50, 1.5]]);
    assert.deepEqual(parseFault('freeze', '--freeze', '50'), [['50']]);
    refuses('--cut', ['', 'n1', 'n1,', 'n1,N2', 'n1,n2,n3'], (value) =>
      parseFault('cut', '--cut', value),
    );
    refuses('--freeze', ['', 'n1,n2'], (value) => parseFault('freeze', '--freeze', value));
    refuses('--delay', ['a,b', 'a,b,', 'a,b,x', 'a,b,-1', 'a,b,1,2,3'], (value) =>
      parseFault('delay', '--delay', value),
    );
    assert.deepEqual(parseDiskFaults('--disk', 'kv,latency=50,capacity=1e6,hang'), {
      kv: { latency: 50, capacity: 1e6, hang: true },
    });
    refuses(
      '--disk',
      ['', 'K', 'kv,latency', 'kv,latency=', 'kv,slow=1', 'kv,capacity=1e999'],
      (value) => parseDiskFaults('--disk', value),
    );
  });

  test('every field of a node has an option of `run`', () => {
    const run = commandLine(() => undefined).commands.find((command) => command.name() === 'run');
    const options = run?.options.map((option) => option.attributeName()) ?? [];
    // What the program's words and the streams say, and what is written otherwise here.
    const others = ['argv0', 'args', 'terminal', 'mounts', 'cacheSize', 'outputs'];
    // Only a cluster file has a site.
    const known = new Set([...options, ...others, 'clusterSite']);
    assert.deepEqual(
      Object.keys(nodeFields).filter((field) => !known.has(field)),
      [],
    );
  });

  test('variables are split at the first =', () => {
    assert.deepEqual(parseVariable('K=V'), ['K', 'V']);
    assert.deepEqual(parseVariable('K='), ['K', '']);
    assert.deepEqual(parseVariable('K=a=b'), ['K', 'a=b']);
    refuses('--env', ['', 'K', '=V'], parseVariable);
  });

  test('guest and host paths', () => {
    const parse = (value: string) => parsePathPair('--file', value);
    assert.deepEqual(parse('/etc/a=b'), { guest: '/etc/a', host: 'b' });
    assert.deepEqual(parse('/a=b=c'), { guest: '/a', host: 'b=c' });
    assert.deepEqual(parse('//a/./b/../c/=x'), { guest: '/a/c', host: 'x' });
    assert.deepEqual(parse('/../..=x'), { guest: '/', host: 'x' });
    refuses('--file', ['', 'a', '/a', '/a=', '=b', 'a=b'], parse);
  });

  test('mounts', () => {
    assert.deepEqual(parseMount('/a/../b/=c'), { path: '/b', disk: 'c', readOnly: false });
    assert.deepEqual(parseMount('/b=c:ro'), { path: '/b', disk: 'c', readOnly: true });
    refuses(
      '--mount',
      ['', '/b', '/b=', '=c', 'b=c', '/=c', '/b=C', '/b=c:rw', '/b=c:ro:'],
      parseMount,
    );
    assert.deepEqual(parseTemporary('/tmp/'), { path: '/tmp', readOnly: false });
    refuses('--tmp', ['', 'tmp', '/'], parseTemporary);
  });

  test('MiB', () => {
    assert.equal(parseMebibytes('--cache', '64'), 2 ** 26);
    refuses('--cache', ['', '0', '-1', '1.5', '64M', '1e3'], (value) =>
      parseMebibytes('--cache', value),
    );
  });

  test('packages to trace', () => {
    assert.deepEqual(parseTrace(''), []);
    assert.deepEqual(parseTrace('filesystem,sockets'), ['filesystem', 'sockets']);
    for (const value of ['files', 'io,', ',']) {
      assert.throws(() => parseTrace(value), /--trace=.*: no package/);
    }
  });

  test('a bare --trace takes nothing from the words that follow it', () => {
    const program = commandLine(() => undefined);
    const complete = (...words: string[]): string[] => completeArguments(program, words);
    assert.deepEqual(complete('run', '--trace', 'p.wasm'), ['run', '--trace=', 'p.wasm']);
    assert.deepEqual(complete('run', '--disk', 'd', '--trace', 'p.wasm', '--trace'), [
      'run',
      '--disk',
      'd',
      '--trace=',
      'p.wasm',
      '--trace',
    ]);
    assert.deepEqual(complete('run', '--env', '--trace', 'p.wasm'), [
      'run',
      '--env',
      '--trace',
      'p.wasm',
    ]);
    assert.deepEqual(complete('run', '--trace=io', 'p'), ['run', '--trace=io', 'p']);
    assert.deepEqual(complete('--version'), ['--version']);
  });

  test('published ports', () => {
    const loopback = '127.0.0.1';
    assert.deepEqual(parsePublication('80:8080'), { address: loopback, hostPort: 80, port: 8080 });
    assert.deepEqual(parsePublication('0.0.0.0:1:65535'), {
      address: '0.0.0.0',
      hostPort: 1,
      port: 65535,
    });
    assert.deepEqual(parsePublication('[::1]:80:81'), { address: '::1', hostPort: 80, port: 81 });
    const dns = { address: loopback, hostPort: 5353, port: 53 };
    assert.deepEqual(parsePublication('5353:53/udp'), { ...dns, udp: true });
    assert.deepEqual(parsePublication('5353:53/tcp'), dns);
    refuses(
      '--publish',
      [
        '80:80/sctp',
        '80/udp:80',
        '',
        '80',
        ':80',
        '80:',
        '0:80',
        '80:65536',
        '80:x',
        'host:80:80',
        '::1:80:80',
        '-1:80',
        '1:2:3:4',
      ],
      parsePublication,
    );
  });

  test('where to listen, and for whom', () => {
    const place = (value: string) => parsePlace('--listen', value);
    assert.deepEqual(place('8765'), { address: '127.0.0.1', port: 8765 });
    assert.deepEqual(place('[::]:0'), { address: '::', port: 0 });
    refuses('--listen', ['', ':1', 'host:1', '::1:80', '65536', '80:x'], place);
    const origin = (value: string) => parseOrigin('--origin', value);
    assert.equal(origin('https://app.example/'), 'https://app.example');
    refuses('--origin', ['', '*', 'app.example', 'https://app.example/path', 'file:///a'], origin);
  });

  test('seconds', () => {
    assert.equal(parseSeconds('--timeout', '10'), 10_000);
    assert.equal(parseSeconds('--timeout', '0.25'), 250);
    refuses('--timeout', ['', '0', '-1', '1s', '1e3', 'Infinity', '2147484'], (value) =>
      parseSeconds('--timeout', value),
    );
  });
});
