import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refusedLines } from './testing.ts';

const banned = [
  'setTimeout(f, 1);',
  'void [setInterval];',
  'setImmediate(f);',
  'queueMicrotask(f);',
  'performance.now();',
  'Date.now();',
  "Date['now']();",
  'new Date();',
  'new Date(2020, 1);',
  'Date();',
  'new Date(0).getTimezoneOffset();',
  'new Intl.DateTimeFormat();',
  'Math.random();',
  '{ const { random } = Math; }',
  'crypto.getRandomValues(x);',
  'globalThis.setTimeout(f);',
  'self.performance.now();',
  'WebAssembly.compile(x);',
  'WebAssembly.instantiateStreaming(x);',
  "new DecompressionStream('gzip');",
  "new BroadcastChannel('x');",
  'AbortSignal.timeout(1);',
  'navigator.locks.query();',
  'navigator.storage.estimate();',
  'process.hrtime();',
  "import { setTimeout as a } from 'node:timers';",
  "import { setTimeout as b } from 'timers/promises';",
  "import { randomBytes } from 'node:crypto';",
];

const bannedInNodes = [
  "import('./other.ts');",
  "import { RealHost } from '../host/real-host.ts';",
  'let counter = 0;',
  'export let current;',
  'const waiting = new Set<number>();',
  'const queue: number[] = [];',
  'export const table = {};',
  'class Counted { static count = 0; }',
];

const allowed = [
  'host.after(1, f);',
  "host.external(import('./other.ts'));",
  'new Date(host.systemTime());',
  'Math.floor(1.5);',
  'new WebAssembly.Module(x);',
  'const codes = new Set([1, 2]);',
  'const layouts = new WeakMap();',
  'function local(channel: BroadcastChannel) { let sum = 0; const seen = new Set(); }',
];

test("lint refuses the host's globals in the runtime, and shared state in nodes", () => {
  const inNodes = [...banned, ...bannedInNodes];
  const expected = {
    ...Object.fromEntries(
      ['abi', 'wasi', 'disk', 'net', 'worker', 'common', 'host', 'nodejs'].map((folder) => [
        `shim/src/${folder}/new.ts`,
        inNodes,
      ]),
    ),
    'shim/src/page/new.ts': banned,
    'shim/src/host/real-host.ts': [],
    'shim/src/net/new.test.ts': [],
  };
  const lines = [...inNodes, ...allowed];
  const files = Object.fromEntries(Object.keys(expected).map((file) => [file, lines]));
  assert.deepEqual(refusedLines(files, '"The host"'), expected);
});
