/**
 * The process that has the servers of one configuration of `backtab/test`: `test-pool.mjs ADDRESS OWNER`.
 * It outlives the test files, so the programs are compiled and migrated once, and ends with the process OWNER.
 */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import {
  codeOf,
  LISTENING,
  messageOf,
  onMessage,
  parseConfiguration,
  send,
  type Answer,
  type Numbered,
  type Request,
} from '../../../shim/src/test-runners/index.ts';
import { Pool, type Tenant } from './pool.ts';

const CHECK_MS = 100;

/** How long the pool waits for a test file. In watch mode, its configuration may have been replaced. */
const IDLE_MS = 300_000;

const [address = '', owner = ''] = process.argv.slice(2);
let pool: Pool | undefined;
const server = createServer(serve);
let connections = 0;
let lastUseMs = performance.now();

function serve(socket: Socket): void {
  let tenant: Tenant | undefined;
  connections++;
  const carryOut = async (request: Request): Promise<unknown> => {
    if (request.type === 'join') {
      pool ??= new Pool(parseConfiguration(request.configuration));
      tenant = pool.admit(request.worker, () => socket.destroy());
      return undefined;
    }
    if (request.type === 'lease') return await tenant?.begin();
    if (request.type === 'reset') return await tenant?.reset(request.name);
    if (request.type === 'keep') return await tenant?.keep(request.name);
    return await tenant?.call(request.name, request.method, request.args);
  };
  onMessage(socket, ({ id, ...request }: Numbered<Request>) => {
    void carryOut(request)
      .then((value) => send(socket, { id, value }))
      .catch((error: unknown) => send(socket, { id, ...failure(error) }));
  });
  socket
    .on('error', () => undefined)
    .on('close', () => {
      connections--;
      lastUseMs = performance.now();
      tenant?.leave();
    });
}

function failure(error: unknown): Answer {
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
    await once(connect(address), 'connect');
    return false;
  } catch {
    // A pool that was killed has left its socket.
    rmSync(address, { force: true });
    return await listen();
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

const isFirst = await listen();
// The file that reads it goes away.
process.stderr.on('error', () => undefined);
process.stderr.write(LISTENING, () => isFirst || process.exit());
if (isFirst && process.platform !== 'win32')
  process.on('exit', () => rmSync(address, { force: true }));
process.on('SIGTERM', () => process.exit());
setInterval(() => {
  if (isRunning(Number(owner)) && (connections > 0 || performance.now() - lastUseMs < IDLE_MS))
    return;
  // This process leads a group, which has what a command has left running.
  process.kill(process.platform === 'win32' ? process.pid : 0);
}, CHECK_MS);
