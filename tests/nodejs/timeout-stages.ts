/** A script whose servers time out at each stage of a start. */
import { expectTimeouts, expire, timeoutMs } from './deadlines.ts';
import assert from 'node:assert/strict';
import { subscribe } from 'node:diagnostics_channel';
import {
  defineServer,
  userFiles,
  type Recipe,
  type Running,
  type ServerOptions,
  type Storage,
} from 'backtab/server';
import { stalledUrl } from './support.ts';

const program = new URL('../../build/wasm/examples/kv/kv-server.wasm', import.meta.url);
type More = (storage: Storage) => Partial<Recipe> | Promise<Partial<Recipe>>;

const launcher = (more: More) =>
  defineServer({
    assets: { name: 'kv', program },
    options: {},
    recipe: async (_, storage) => ({
      ...{ title: 'kv', args: ['--port', '6379', '--data', '/data'], port: 6379, url: String },
      shutdown: 'SIGTERM',
      ...(await more(storage)),
    }),
  });
const start = (more: More, options: ServerOptions = {}) =>
  launcher(more).start({ ...options, timeoutMs });
const stalled = async (): Promise<URL> => (await stalledUrl(expire)).url;
const hang = (): Promise<never> => new Promise(() => setImmediate(expire));
const download = async (): Promise<void> => {
  await userFiles.readWhole(await stalled(), '');
};
const notReady = (): Promise<boolean> => (setImmediate(expire), Promise.resolve(false));

/** A server whose first start succeeds. */
function startOnce(later: More) {
  let starts = 0;
  return start((storage) => (starts++ === 0 ? {} : later(storage)));
}

await expectTimeouts({
  snapshot: async () => start(() => ({}), { from: await stalled() }),
  recipe: () => start(hang),
  disk: () => start(async (storage) => storage.install(await stalled(), '/', '/').then(() => ({}))),
  'prepared disk': () =>
    start(async (storage) => {
      await storage.install(launcher(() => ({ setUp: hang })).prepareDisk({ timeoutMs }), '/', '/');
      return {};
    }).catch((error: unknown) => {
      assert.match(String(error), /kv was not ready/);
      throw error;
    }),
  program: () => start(async () => ({ program: await stalled() })),
  'no listener': () => start(() => ({ port: 1, mayMisbind: true }), { log: expire }),
  'no announcement': () => start(() => ({ readyOutput: 'never' }), { log: expire }),
  'not ready': () => start(() => ({ probe: notReady })),
  // The output ends before the worker does.
  'end of output': () => start(() => ({ readyOutput: 'never', probe: notReady })),
  probe: () => start(() => ({ probe: hang })),
  async 'set-up'() {
    let abandoned: Running | undefined;
    await start(() => ({ setUp: (running) => ((abandoned = running), download()) })).finally(() =>
      assert.rejects(async () => abandoned?.connect(), { code: 'ERR_SERVER_ENDED' }),
    );
  },
  publishing: () => start(() => ({ setUp: () => Promise.resolve().then(expire) })),
  crash: async () => (await startOnce(hang)).faults.crash(),
  async restore() {
    const server = await startOnce(() => ({ probe: hang }));
    await assert.rejects(server.restore(await stalled()), { code: 'ETIMEDOUT' });
    await server.restore(await server.snapshot());
  },
  run: () => launcher(hang).run({ timeoutMs }),
  knock() {
    subscribe('net.client.socket', expire);
    return start(() => ({}));
  },
});
