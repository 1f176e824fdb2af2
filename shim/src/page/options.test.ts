import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonValue } from '../json.ts';
import { readNode, type NodeDescription } from '../common/description.ts';
import { describeNode, type SpawnOptions } from './options.ts';

const nothing = {
  args: [],
  env: {},
  mounts: [],
  outputs: [],
  terminal: { stdin: false, stdout: false, stderr: false },
};

const describe = (options: Omit<SpawnOptions, 'program'>): NodeDescription =>
  describeNode({ program: 'p.wasm', ...options });

/** The options must be refused with a TypeError that begins like this. */
function refuses(options: object, start: string): void {
  assert.throws(
    () => describe(options),
    (error) => {
      assert.ok(error instanceof TypeError);
      assert.equal(error.message.slice(0, start.length), start);
      return true;
    },
  );
}

test('every option of a node is in its description, which JSON carries whole', () => {
  const plain = {
    argv0: 'p',
    cwd: '/home',
    args: ['--port', '80'],
    env: { LEVEL: '1' },
    disk: 'main',
    durability: 'relaxed',
    storage: 'opfs',
    persist: false,
    cacheSize: 2 ** 20,
    network: 'demo',
    name: 'a',
    ip: '10.0.0.7',
    carrier: 'auto',
    domain: 'demo.test',
    policy: { bind: ['*:80'], connect: ['[fd00:b7ab::]/64:1-9'], resolve: ['*.demo.test'] },
    outputs: ['/out'],
    faults: true,
  } as const;
  const node = describe({
    ...plain,
    mounts: {
      '/lib': { disk: 'shared', readOnly: true },
      '/more': { disk: 'm' },
      '/tmp': 'memory',
    },
    terminal: { stdout: true },
    trace: { write: () => undefined },
  });
  assert.deepEqual(node, {
    ...plain,
    mounts: [
      { path: '/lib', disk: 'shared', readOnly: true },
      { path: '/more', disk: 'm', readOnly: false },
      { path: '/tmp', readOnly: false },
    ],
    terminal: { stdin: false, stdout: true, stderr: false },
    trace: [],
  });
  assert.deepEqual(readNode(new JsonValue(JSON.parse(JSON.stringify(node)))), node);
  // What has been described can be spawned.
  const { trace, ...again } = node;
  assert.deepEqual(describe({ ...again, trace: { packages: trace, write: () => 0 } }), node);
});

test('what is left out has no place in the description, and what is no option is let be', () => {
  assert.deepEqual(describe({}), nothing);
  assert.deepEqual(describe({ colour: 'red', name: undefined } as object), nothing);
  assert.deepEqual(describe({ terminal: true }), {
    ...nothing,
    terminal: { stdin: true, stdout: true, stderr: true },
  });
});

test('numbers among arguments and variables are what a program sees of them', () => {
  const { args, env } = describe({ args: ['--port', 80], env: { LEVEL: 1 } } as object);
  assert.deepEqual([args, env], [['--port', '80'], { LEVEL: '1' }]);
});

test('what is wrong is named before anything starts', () => {
  refuses({ disk: 'No' }, 'disk: expected a name (1 to 63 characters of a-z, 0-9 and "-"), found ');
  refuses({ network: '' }, 'network: expected a name');
  refuses({ name: 7 }, 'name: expected a string, found the number 7');
  for (const path of ['/', 'tmp', '/tmp/', '/a/../b', '/a//b', '']) {
    refuses({ mounts: { [path]: 'memory' } }, 'mounts[0].path: expected a mount point');
  }
  refuses({ mounts: { '/a': { disk: 'No' } } }, 'mounts[0].disk: expected a name');
  refuses(
    { mounts: { '/a': 'shared' } },
    "mounts./a: expected 'memory', { disk: 'NAME' }, { archive: 'URL' } or { directory: 'PATH' }, found ",
  );
  refuses({ args: '--port 80' }, 'args: expected an array, found the string "--port 80"');
  refuses({ disk: 'd', mounts: { '/a': { disk: 'd' } } }, 'disk "d" is mounted twice');
  describe({ mounts: { '/a': 'memory', '/b': 'memory' } });
  const covered = [
    { path: '/a', disk: 'd', readOnly: false },
    { path: '/a', readOnly: false },
  ];
  assert.deepEqual(describe({ disk: 'd', mounts: covered }).mounts, covered.slice(1));
  for (const cacheSize of [0, 2 ** 33]) describe({ cacheSize });
  for (const cacheSize of [-1, 0.5, NaN, Infinity]) {
    refuses({ cacheSize }, 'cacheSize: expected a non-negative integer, found the number ');
  }
  for (const ip of ['10.0.0', '10.1.0.1', '10.0.0.0', '10.0.255.255', 'fd00:b7ab::']) {
    refuses({ ip }, 'ip: expected an IP address of a network');
  }
  refuses({ domain: 'a..b' }, 'domain: expected a domain');
  refuses(
    { carrier: 'pigeon' },
    'carrier: expected one of broadcastchannel, auto, or the address of a NATS server, found ',
  );
  refuses({ durability: 'none' }, 'durability: expected one of strict, relaxed, found ');
  refuses({ storage: 'memory' }, 'storage: expected one of indexeddb, opfs, found ');
  refuses({ policy: { bind: ['*:80', 'x'] } }, 'policy.bind[1]: expected an entry such as ');
  refuses({ policy: { conect: [] } }, 'policy: unknown key "conect" (known: bind, connect, ');
  const [gateway, connect] = ['wss://gateway.example/token/', ['db.example:5432']];
  assert.deepEqual(describe({ gateway, connect }), { ...nothing, gateway, connect });
  refuses({ gateway }, 'a gateway needs the option connect');
  refuses({ connect: ['db.example:x'], gateway }, 'connect[0]: expected a destination such as ');
  for (const other of ['https://gateway.example/', 'wss://gateway.example/token', 'token']) {
    refuses({ connect, gateway: other }, 'gateway: expected the address of a WebSocket');
    assert.throws(
      () => describeNode({ program: 'p', connect, gateway: other }),
      (error: Error) => !error.message.includes(other),
    );
  }
  refuses({ trace: { packages: ['files'] } }, 'trace[0]: expected one of io, clocks, ');
  refuses({ outputs: ['out'] }, 'outputs[0]: expected a path that begins with "/"');
  refuses({ files: { a: new Uint8Array() } }, 'files: expected a path that begins with "/"');
});

test('null says that an option is left out, but for the disk', () => {
  const nulls = {
    args: null,
    env: null,
    mounts: null,
    terminal: null,
    carrier: null,
    faults: null,
  };
  // cast: TypeScript would not let a page say so.
  assert.deepEqual(describe(nulls as unknown as SpawnOptions), nothing);
  refuses({ disk: null }, 'disk: expected a string');
});
