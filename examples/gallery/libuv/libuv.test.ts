/** libuv's own tests, each in a program of its own, in Node. Its runner would start them as processes. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, runProgram } from '../../../sdk/tests/support.ts';
import { buildProgram } from '../testing.ts';

buildProgram('libuv');
const program = join(root, 'build/gallery/uv_run_tests_a.wasm');
const run = (...args: string[]) => runProgram(program, { args, env: { UV_RUN_AS_ROOT: '1' } });

/** The exit status of a test that does not apply to the system. */
const SKIPPED = 7;

/** The tests that do not pass here, by what they do. */
const excluded = {
  'start or signal a process':
    /^(spawn|fork|ipc|stdio)_|^(kill|closed_fd_events|process_ref|pipe_close_stdout_read_stdin)$/,
  'need the arguments and the file of a native runner':
    /^(get_currentexe|process_title|process_title_big_argv)$/,
  "need libuv's source tree as the working directory":
    /^fs_(copyfile|event_watch_file_twice|read_bufs|(read|scan)dir_file|symlink(_dir)?)$|^pipe_connect_to_file$/,
  'need a route to the Internet': /^(tcp_connect_timeout|udp_send_hang_loop)$/,
  'load a shared library': /^dlerror$/,
  'send urgent TCP data': /_oob$/,
  'choose a multicast interface': /^udp_(multicast_interface6?|no_autobind)$/,
  'set a file time before 1970': /^fs_utime_round$/,
};

test("libuv's tests pass", async (t) => {
  // The lines with more than a name are those of tests that need a helper process.
  const names = (await run('--list')).stdout.match(/^\w+$/gm) ?? [];
  assert(names.length > 300);
  for (const name of names) {
    if (Object.values(excluded).some((pattern) => pattern.test(name))) continue;
    await t.test(name, { timeout: 30_000 }, async (each) => {
      const { outcome, stdout, stderr } = await run(name, name);
      if (outcome.kind === 'exit' && outcome.status === SKIPPED) each.skip(stderr.trim());
      else assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stdout + stderr);
    });
  }
});
