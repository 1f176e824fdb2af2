/** libuv's own tests, in Node.js. Its runner starts each test and its helpers as processes. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { listen } from '../../../cli/src/common/http/listen.ts';
import {
  drivers,
  root,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../../tests/support/sdk.ts';
import { MemoryStore, openDisk, writeFile } from '../../../shim/src/disk/index.ts';
import { findInode, makeDirectories } from '../../../shim/src/disk/tree/files.ts';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';
import { MemoryCarrier } from '../../../shim/src/net/carrier/memory.ts';
import { MemoryLocks } from '../../../shim/src/host/locks.ts';
import { Stack } from '../../../shim/src/net/stack.ts';
import { createSockets } from '../../../shim/src/wasi/sockets.ts';
import { sourceOf } from '../../../tests/support/ports.ts';

const runner = readFileSync(join(root, 'build/gallery/uv_run_tests_a.wasm'));
const fixtures = join(root, await sourceOf('libuv'), 'test/fixtures');

/** The exit status of a test that does not apply to the system. */
const SKIPPED = 7;

/** The tests that fail here, with their causes. */
const failing: Record<string, string> = {
  fs_copyfile: 'file modes are not enforced, so a read-only file can be overwritten',
  poll_oob: 'TCP has no urgent data',
  tcp_oob: 'TCP has no urgent data',
};

/** The tests that need a route to the Internet. */
const online = ['udp_send_hang_loop'];

/** The tests that need an address that never answers. Without a route, `connect` would race with their timers. */
const unanswered: Record<string, string> = {
  tcp_close_while_connecting: '1.2.3.4:9123',
  tcp_connect_timeout: '8.8.8.8:9999',
};

/** Starts a gateway that answers nothing and forwards nothing, and resolves to its URL. */
async function silentGateway(t: TestContext): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    t.after(() => socket.destroy());
  });
  t.after(() => server.close());
  return `ws://127.0.0.1:${await listen(server, 0, '127.0.0.1')}/`;
}

async function makeDisk(): Promise<MemoryStore> {
  const store = new MemoryStore();
  const disk = await openDisk(testHost, store);
  for (const name of readdirSync(fixtures)) {
    await writeFile(disk, `/libuv/test/fixtures/${name}`, readFileSync(join(fixtures, name)));
  }
  const path = '/libuv/build/uv_run_tests_a';
  await writeFile(disk, path, runner);
  disk.setPermissions(await findInode(disk, path), 0o755, 0, 0);
  await makeDirectories(disk, '/tmp');
  await disk.close();
  return store;
}

test("libuv's tests pass", async (t) => {
  const launcher = join(temporaryDirectory(t), 'launch.wasm');
  await runOk(drivers.cc, [join(import.meta.dirname, '../launch.c'), '-o', launcher]);
  // The runner's own limit is 5 s for most tests.
  const env = { UV_TEST_TIMEOUT_MULTIPLIER: '20' };
  const gateway = await silentGateway(t);
  const run = async (name: string) => {
    // Multicast needs a network, and the loopback interface alone is none.
    const medium = {
      carrier: new MemoryCarrier(testHost),
      locks: new MemoryLocks(testHost).holder(),
    };
    const address = unanswered[name];
    const outside = address === undefined ? undefined : { gateway, connect: [address] };
    const stack = await Stack.create({ host: testHost, network: 'libuv', outside, ...medium });
    const options = { args: [name], env, sockets: createSockets(stack) };
    return runProgram(launcher, options, await makeDisk()).finally(() => stack.close('exit'));
  };

  const names = (await run('--list')).stdout.match(/^\w+/gm) ?? [];
  assert(names.length > 400);
  for (const name of names) {
    const skip = online.includes(name) && 'it needs a route to the Internet';
    await t.test(name, { skip }, async (each) => {
      const { outcome, stdout, stderr } = await run(name);
      const cause = failing[name];
      if (cause !== undefined) {
        assert.match(
          stdout,
          /^# Assertion failed/m,
          'It no longer fails; remove it from the list.',
        );
        each.skip(cause);
      } else if (outcome.kind === 'exit' && outcome.status === SKIPPED) {
        each.skip(/# SKIP (.*)/.exec(stdout)?.[1] ?? stdout);
      } else {
        assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stdout + stderr);
      }
    });
  }
});
