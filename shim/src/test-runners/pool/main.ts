/**
 * The process that has the servers of one configuration of `backtab/test`: `test-pool.mjs ADDRESS OWNER`.
 * It outlives the test files, so the programs are compiled and migrated once, and ends with the process OWNER.
 */
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import modules from 'node:module';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { format } from 'node:util';
import { Worker } from 'node:worker_threads';
import { exitOnUncaughtException, finish } from '../../nodejs/exit.ts';
import { codeOf, messageOf } from '../../thrown.ts';
import {
  LISTENING,
  onMessage,
  send,
  type Numbered,
  type Outcome,
  type Request,
  type Usage,
} from '../protocol.ts';
import { parseConfiguration } from '../configuration.ts';
import { notify, takeNotices } from './notices.ts';
import { Pool, type Tenant } from './pool.ts';
import { prepareQuickStart } from './quick-start.ts';

const IDLE_CHECK_MS = 10_000;

/** How long the pool waits for a test file. In watch mode, its configuration may have been replaced. */
const IDLE_MS = 300_000;

const [address = '', owner = ''] = process.argv.slice(2);
const directory = resolve(tmpdir(), `backtab-pool-${crypto.randomUUID().slice(0, 8)}`);
let pool: Pool | undefined;
const server = createServer(serve);
let connections = 0;
let reports = 0;
let lastUseMs = performance.now();

function serve(socket: Socket): void {
  let tenant: Tenant | undefined;
  connections++;
  const carryOut = async (request: Request): Promise<unknown> => {
    if (request.type === 'join') {
      pool ??= new Pool(parseConfiguration(request.configuration), directory);
      tenant = pool.admit(request.worker, () => socket.destroy());
      return undefined;
    }
    if (request.type === 'report') {
      const warning = await pool?.unusedWarning();
      return { warning, reports: ++reports } satisfies Usage;
    }
    // The pool ends with SIGKILL, and has now imported all that it needs.
    if (request.type === 'lease') return await tenant?.begin().finally(modules.flushCompileCache);
    if (request.type === 'reset') return await tenant?.reset(request.name, request.test);
    if (request.type === 'end') return await tenant?.endTest();
    if (request.type === 'overlap') return await tenant?.noteOverlap(request.test);
    if (request.type === 'keep') return await tenant?.keep(request.name);
    return await tenant?.call(request.name, request.method, request.args);
  };
  onMessage(socket, ({ id, ...request }: Numbered<Request>) => {
    void carryOut(request)
      .then((value) => send(socket, { id, value, notices: takeNotices() }))
      .catch((error: unknown) => send(socket, { id, ...failure(error), notices: takeNotices() }));
  });
  socket
    .on('error', () => undefined)
    .on('close', () => {
      connections--;
      lastUseMs = performance.now();
      tenant?.leave();
    });
}

function failure(error: unknown): Outcome {
  const members = Object.entries(error ?? {}).filter(([, value]) => Object(value) !== value);
  const name = error instanceof TypeError ? 'TypeError' : 'Error';
  return { error: { ...Object.fromEntries(members), name, message: messageOf(error) } };
}

/** Resolves to false if another pool has the address, which happens when several files begin together. */
async function listen(): Promise<boolean> {
  try {
    await once(server.listen(address), 'listening');
    return true;
  } catch (error) {
    if (codeOf(error) !== 'EADDRINUSE') throw error;
  }
  try {
    const probe = connect(address);
    await once(probe, 'connect');
    probe.destroy();
    return false;
  } catch {
    // A pool that was killed has left its socket.
    rmSync(address, { force: true });
    return await listen();
  }
}

/** SIGTERM has no handler, so that it ends even a pool that is stuck. */
function endWithOwner(): void {
  mkdirSync(directory, { mode: 0o700 });
  const paths = process.platform === 'win32' ? [directory] : [address, directory];
  const watchdog = new Worker(new URL('./test-pool-watchdog.cjs', import.meta.url), {
    workerData: { owner: Number(owner), paths },
    env: {},
  });
  setInterval(() => {
    if (connections > 0) return;
    const limitMs = pool?.isReplaced() ? IDLE_CHECK_MS : IDLE_MS;
    if (performance.now() - lastUseMs > limitMs) watchdog.postMessage('idle');
  }, IDLE_CHECK_MS);
}

// Server packages warn in this way.
console.warn = (...args: unknown[]) => notify(format(...args).replace(/^backtab: /, ''));

prepareQuickStart();
exitOnUncaughtException();
const isFirst = await listen();
if (isFirst) endWithOwner();
// The file that reads it goes away.
process.stderr.on('error', () => undefined);
process.stderr.write(LISTENING, () => {
  if (!isFirst) finish(0);
});
