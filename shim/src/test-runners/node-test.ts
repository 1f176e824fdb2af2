import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
} from 'node:worker_threads';
import { planServers, type Configuration, type TestServers } from './configuration.ts';
import { Connection, workerId } from './connection.ts';
import { addressOf, INHERITED, type Lease } from './protocol.ts';
import { TestFile } from './test-file.ts';

/** What the thread of lease-thread.ts gets. @internal */
export interface LeaseData {
  readonly configuration: string;
  readonly worker: string;
  readonly port: MessagePort;
  /** It becomes 1 when the port has the result. */
  readonly done: Int32Array;
}

/**
 * Sets the servers up for node:test. Call it in a module that you give to `--import`, or that each test file
 * imports first. It blocks until the variables are set, so that no later import can miss them.
 *
 * @param servers - Their paths are relative to the working directory.
 */
export function forNodeTest(servers: TestServers): void {
  const { env } = process;
  const root = process.cwd();
  const plans = planServers(servers, root);
  // A process or thread that a test starts inherits `--import`, and must use that test's servers.
  const context = env['NODE_TEST_CONTEXT'];
  const mark = addressOf(JSON.stringify([plans, context]));
  if (env[INHERITED] === mark || env[INHERITED] === INHERITED) return;
  const owner = context === undefined ? process.pid : process.ppid;
  const isWatching = env['WATCH_REPORT_DEPENDENCIES'] !== undefined;
  const plain: Configuration = { owner, root, isWatching, servers: plans };
  const configuration = JSON.stringify(plain);
  const lease = leaseBlocking(configuration);
  env[INHERITED] = mark;
  const opening = Connection.open(configuration);
  // The first test reports it.
  opening.catch(() => undefined);
  const file = new TestFile(lease, opening);
  // Unlike `afterEach`, the signal also reports a test that skips itself.
  process.getBuiltinModule('node:test').beforeEach(async ({ signal }) => {
    if (signal.aborted) return;
    signal.addEventListener('abort', file.endTest, { once: true });
    await file.beginTest();
  });
}

/** A thread takes the lease in this one's name, and holds it until this one has connected. */
function leaseBlocking(configuration: string): Lease {
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const workerData: LeaseData = { configuration, worker: workerId(), port: port2, done };
  const script = new URL('./lease-thread.cjs', import.meta.url);
  new Worker(script, {
    workerData,
    transferList: [port2],
    execArgv: [],
    env: { ...process.env, [INHERITED]: INHERITED },
  }).unref();
  Atomics.wait(done, 0, 0);
  // cast: what the thread posts.
  const result = receiveMessageOnPort(port1)?.message as Lease | Error;
  if ('servers' in result) return result;
  throw result;
}
