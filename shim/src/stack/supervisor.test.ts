/** The supervisor on a manual clock. The test is its driver, and decides when each run starts and ends. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { ManualHost } from '../host/testing/hosts.ts';
import type { Ordered } from './order.ts';
import { Supervisor, type NodeExit } from './supervisor.ts';

const IP = '10.0.0.7';

async function stackOf(given: Record<string, Partial<Ordered> & { server?: true }>) {
  const host = new ManualHost();
  const events: string[] = [];
  const exits = new Map<string, NodeExit | undefined>();
  const addresses: (string | undefined)[] = [];
  const runs = new Map<string, { ready(): void; exit(status: number): void }>();
  const listener = Promise.withResolvers<undefined>();
  const defaults = { description: {}, waitFor: [], needs: [], after: [], restart: 'no' } as const;
  const nodes = Object.entries(given).map(([name, node]) => ({ name, ...defaults, ...node }));
  const supervisor = new Supervisor(
    nodes,
    {
      launch({ name, server }, { ip }) {
        const started = Promise.withResolvers<{ ip: string }>();
        const exited = Promise.withResolvers<NodeExit>();
        const ready = () => started.resolve({ ip: IP });
        const note = (event: string) => void events.push(`${name} ${event} at ${host.now()}`);
        runs.set(name, { ready, exit: (status) => exited.resolve({ status, reason: 'exit' }) });
        addresses.push(ip);
        note('starts');
        if (!server) ready();
        return Promise.resolve({
          started: started.promise,
          exited: exited.promise,
          kill: (signal = 'SIGKILL') => note(signal),
        });
      },
      waitForListener: () => listener.promise,
      onchange: ({ name }, _, exit) => exits.set(name, exit),
    },
    host,
  );
  await settle();
  return {
    ...{ supervisor, exits, addresses },
    /** Asserts all that has happened since the last call. */
    saw: async (...expected: string[]) => {
      await settle();
      assert.deepEqual(events.splice(0), expected);
    },
    pass: async (ms: number) => {
      await settle();
      await host.advance(ms, settle);
    },
    listen: () => listener.resolve(undefined),
    ready: (name: string) => runs.get(name)?.ready(),
    exit: (name: string, status: number) => runs.get(name)?.exit(status),
  };
}

test('nodes wait for a ready server, a finished job and a listener', async () => {
  const { saw, ready, exit, listen } = await stackOf({
    web: { waitFor: [{ host: 'app', port: 80 }] },
    app: { needs: ['db'], after: ['migrate'] },
    migrate: { needs: ['db'] },
    db: { server: true },
  });
  await saw('db starts at 0');
  ready('db');
  await saw('migrate starts at 0');
  exit('migrate', 0);
  await saw('app starts at 0');
  listen();
  await saw('web starts at 0');
});

test('a server that was never ready is not restarted, and fails the nodes that need it', async () => {
  const { supervisor, exits, exit } = await stackOf({
    db: { server: true, restart: 'always' },
    app: { needs: ['db'] },
  });
  exit('db', 3);
  assert.equal(await supervisor.ended(), 3);
  assert.match(exits.get('app')?.message ?? '', /^db ended with status 3 before it was ready/);
});

test('a failing node restarts at its address with exponential backoff, five times', async () => {
  const { supervisor, addresses, saw, pass, exit } = await stackOf({
    a: { restart: 'on-failure' },
  });
  for (const ms of [500, 1000, 2000, 4000, 8000, 60_000]) {
    exit('a', 1);
    await pass(ms);
  }
  await saw(...[0, 500, 1500, 3500, 7500, 15_500].map((ms) => `a starts at ${ms}`));
  assert.deepEqual(addresses, [undefined, IP, IP, IP, IP, IP]);
  assert.equal(await supervisor.ended(), 1);
  supervisor.start('a');
  await saw('a starts at 75500');
});

test('a run of more than ten seconds resets the backoff', async () => {
  const { saw, pass, exit } = await stackOf({ a: { restart: 'always' } });
  exit('a', 0);
  await pass(11_000);
  exit('a', 0);
  await pass(5000);
  await saw('a starts at 0', 'a starts at 500', 'a starts at 11500');
});

test('restart kills a node that ignores SIGTERM for three seconds, and cuts a pause short', async () => {
  const { supervisor, saw, pass, exit } = await stackOf({ a: { restart: 'always' } });
  supervisor.restart('a');
  await pass(3000);
  exit('a', 137);
  await saw('a starts at 0', 'a SIGTERM at 0', 'a SIGKILL at 3000', 'a starts at 3000');
  exit('a', 1);
  await pass(100);
  supervisor.restart('a');
  supervisor.restart('a');
  await pass(60_000);
  await saw('a starts at 3100');
});

test('a shutdown reaches a server after its clients, and nothing starts any more', async () => {
  const { supervisor, saw, pass, ready, exit } = await stackOf({
    db: { server: true },
    app: { needs: ['db'], restart: 'always' },
    pausing: { restart: 'always' },
    waiting: { after: ['app'] },
  });
  ready('db');
  exit('pausing', 1);
  await saw('db starts at 0', 'pausing starts at 0', 'app starts at 0');
  supervisor.shutDown('SIGTERM');
  await pass(1000);
  exit('app', 0);
  await saw('app SIGTERM at 0', 'db SIGTERM at 1000');
  exit('db', 0);
  assert.equal(await supervisor.ended(), 0);
});
