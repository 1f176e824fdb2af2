/** Signals end a C++ program that computes, and keep the files that it has closed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkLibrary, filesAfter } from './closed-files.ts';
import { buildCpp, buildEndings } from './support.ts';

test("a library's closed files survive a signal during a call that computes", async (t) => {
  const programs = [await buildEndings('plain'), await buildEndings('threads', '-DTHREADS')];
  await Promise.all(programs.map((program) => checkLibrary(t, program)));
});

test("a command's closed files survive a signal while it computes", async (t) => {
  const program = await buildCpp('command', 'endings.cc', ['-DCOMMAND']);
  assert.deepEqual(await filesAfter(t, program, 'SIGTERM'), [3, true]);
});
