/** What the user of a C++ library learns about its crash. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { buildEndings, start } from './support.ts';

const THROWN = 'terminating due to uncaught exception of type std::runtime_error: größe\nin';

/** Resolves to the message of the rejection, and to stderr. */
async function crash(t: TestContext, program: string, how: string) {
  const node = start(t, { program, env: how === 'static' ? { FAIL: '1' } : {} });
  const stderr = text(node.stderr);
  const { fail, api } = await node.exports;
  const use = async (): Promise<void> => {
    await fail(how);
    const thing = await new api.Thing(how);
    await thing.method();
    thing[Symbol.dispose]();
    await fail('');
  };
  const message = await use().then(() => assert.fail(`${how} has returned`), String);
  const exit = await node.exited;
  assert.deepEqual([exit.status, exit.reason], [134, 'trap']);
  assert.ok(message.endsWith(exit.message ?? '?'), message);
  return { message, stderr: await stderr };
}

for (const flags of [['-O0', '-g'], ['-O2', '-flto', '-DTHREADS'], ['-O2']]) {
  test(`an uncaught exception reports its type, text and throw, with ${flags.join(' ')}`, async (t) => {
    const program = await buildEndings(flags.join(''), ...flags);
    const places = 'export rethrow post-return constructor method destructor static'.split(' ');
    if (flags.includes('-DTHREADS')) places.push('thread');
    for (const place of places) {
      const { message, stderr } = await crash(t, program, place);
      assert.equal(stderr, `libc++abi: ${THROWN} ${place}\n`);
      assert.ok(message.includes(`${stderr}    at `), message);
      assert.match(
        message,
        flags.includes('-g') ? /at ThrowIf .*endings\.cc:\d+/ : /at \S*ThrowIf/,
      );
      assert.doesNotMatch(message, /ThrowAndCatch/);
    }
    assert.match((await crash(t, program, 'int')).message, /exception of type int\n[^]*at \S*Fail/);
  });
}

test('a failed assertion and an overflow are named, and other output is not', async (t) => {
  const program = await buildEndings('others');
  assert.match((await crash(t, program, 'assert')).message, /Assertion failed: how != "assert"/);
  assert.match((await crash(t, program, 'overflow')).message, /stack overflow\n[^]*at \S*Recurse/);
  assert.doesNotMatch((await crash(t, program, 'abort')).message, /libc\+\+abi|ThrowAndCatch/);
  // The place of this throw may be unknown, but no other may stand in for it.
  const { message } = await crash(t, program, 'storm');
  assert.ok(message.includes(`${THROWN} storm`), message);
  assert.doesNotMatch(message, /ThrowAndCatch/);
});

test('a library without the export backtab:uncaught, as of 0.4.0, runs and reports a crash', async (t) => {
  const program = await buildEndings('older');
  const bytes = readFileSync(program, 'latin1');
  writeFileSync(program, bytes.replaceAll('backtab:uncaught', 'something-unused'), 'latin1');
  const { message, stderr } = await crash(t, program, 'method');
  assert.match(message, /an exception was not caught/);
  assert.equal(stderr, '');
});

test('a stripped library whose stderr is cancelled still reports its exception', async (t) => {
  const node = start(t, { program: await buildEndings('stripped', '-s') });
  await node.stderr.cancel();
  await assert.rejects((await node.exports).fail('export'), new RegExp(`${THROWN} export`));
  await node.exited;
});
