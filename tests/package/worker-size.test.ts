/** What a page downloads to run a WASI 0.2 command. */
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

const worker = join(import.meta.dirname, '../../shim/dist/worker.js');

/** The worker's size in bytes when it ran nothing but WASI 0.2 commands. */
const BASELINE = 744_328;

test('the worker is at most 10 % larger than before it ran other versions of WASI', () => {
  const { size } = statSync(worker);
  assert.ok(size <= BASELINE * 1.1, `${size} bytes: load what few programs need by wasi/layers.ts`);
});

test('the worker has none of the code for archives, wasi:http and WASI 0.3', () => {
  // cast: a source map.
  const { sources } = JSON.parse(readFileSync(`${worker}.map`, 'utf8')) as { sources: string[] };
  assert.ok(sources.some((path) => path.endsWith('/wasi/filesystem.ts')));
  const optional = /\/(wasi\/(archive|p3|http)|abi\/async)\/|\/generated\/.*(http|p3)/;
  assert.deepEqual(
    sources.filter((path) => optional.test(path)),
    [],
  );
});
