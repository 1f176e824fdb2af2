/** The demo's background builds, on a small CMake project. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { programBuild, runBuild } from './builds.ts';

const root = mkdtempSync(join(tmpdir(), 'backtab builds '));
after(() => rmSync(root, { recursive: true }));
const write = (name: string, text: string): void => writeFileSync(join(root, name), text);
const cmake = (...args: string[]): unknown => execFileSync('cmake', args, { cwd: root });

test('a build counts its files, is done if nothing has changed, and fails with the compiler’s error', async (t) => {
  t.mock.method(process.stderr, 'write', () => true);
  write('Makefile', 'wasm:\n\tcmake --build build/wasm $(targets)\n');
  write('part.c', 'int part(void) { return 0; }\n');
  write('main.c', 'int main(void) { return 0; }\n');
  write(
    'CMakeLists.txt',
    `cmake_minimum_required(VERSION 3.25)
    project(small C)
    set(CMAKE_EXECUTABLE_SUFFIX .wasm)
    add_library(part part.c)
    add_executable(server main.c)
    target_link_libraries(server part)`,
  );
  cmake('-B', 'build/wasm', '-G', 'Unix Makefiles');

  const earlier = Promise.withResolvers<undefined>();
  const first = programBuild(root, ['server'], { ended: () => earlier.promise });
  assert.deepEqual(await first.status(), { state: 'building', done: 0, total: 3 });
  cmake('--build', 'build/wasm', '--target', 'part');
  assert.deepEqual(await first.status(), { state: 'building', done: 1, total: 3 });
  earlier.resolve(undefined);
  await first.ended();
  assert.deepEqual(await first.status(), { state: 'built' });

  const unchanged = programBuild(root, ['server']);
  assert.deepEqual(await unchanged.status(), { state: 'built' });
  await unchanged.ended();

  write('part.c', '#error a planted mistake\n');
  const broken = programBuild(root, ['server']);
  assert.deepEqual(await broken.status(), { state: 'building', done: 0, total: 2 });
  await broken.ended();
  assert.match(JSON.stringify(await broken.status()), /"failed".*part\.c:1.*a planted mistake/);
});

test('a missing command fails the build', async (t) => {
  t.mock.method(process.stderr, 'write', () => true);
  assert.match(JSON.stringify(await runBuild(root, './absent', [])), /"failed".*ENOENT/);
});
