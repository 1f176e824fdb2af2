import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { seededRandom, testSeeds } from '../../../tests/support/random.ts';
import { decodeProject, encodeProject, MAX_PROJECT_BYTES } from './link.ts';

const project = {
  files: [
    { name: 'main.cc', text: '// Grüße 😀\r\nint main() {}\n' },
    { name: 'a.h', text: '' },
  ],
  nodes: 'main main.cc "two words"',
};

const linkOf = (value: unknown): string => deflateSync(JSON.stringify(value)).toString('base64url');

test('a link restores the project, and needs no escapes in a URL', async () => {
  const text = await encodeProject(project);
  assert.match(text, /^[\w-]+$/);
  assert.deepEqual(await decodeProject(text), project);
});

test('a link of version 1 still opens', async () => {
  const text =
    'eJyrVipLLSrOzM9TsjLUUUrLzEktVrKKrlbKS8xNVbJSStRLVtJRKkmtKAFyMvNKFHITM_M0NBWqa5VqY3WU8vJTQOqVEhVACmsBwQgYFg';
  assert.deepEqual(await decodeProject(text), {
    files: [{ name: 'a.c', text: 'int main() {}' }],
    nodes: 'a a.c',
  });
});

test('links with invalid contents are refused', async () => {
  const file = { name: 'a.c', text: '' };
  for (const files of [
    [],
    [null],
    [file, file],
    [{ ...file, name: '../a.c' }],
    [{ name: 'a.c' }],
  ]) {
    await assert.rejects(decodeProject(linkOf({ version: 1, files, nodes: '' })), /corrupt/);
  }
  await assert.rejects(decodeProject(linkOf(null)), /corrupt/);
  await assert.rejects(decodeProject(linkOf({ ...project, version: 2 })), /newer playground/);
});

test('the size limit applies to both directions', async () => {
  const large = { ...project, nodes: ' '.repeat(MAX_PROJECT_BYTES) };
  await assert.rejects(encodeProject(large), /larger than 1 MB/);
  await assert.rejects(decodeProject(linkOf({ version: 1, ...large })), /corrupt/);
});

test('a truncated or changed link never opens as another project', async () => {
  const text = await encodeProject(project);
  for (const seed of testSeeds(200)) {
    const random = seededRandom(seed);
    const at = Math.floor(random() * text.length);
    const character = String.fromCharCode(Math.floor(random() * 128));
    const changed = text.slice(0, at) + (seed % 4 === 0 ? '' : character + text.slice(at + 1));
    const result = await decodeProject(changed).catch((error: unknown) => String(error));
    if (typeof result === 'string') assert.match(result, /incomplete or corrupt/, `seed ${seed}`);
    else assert.deepEqual(result, project, `seed ${seed}`);
  }
});
