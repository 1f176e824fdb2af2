import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
} from 'node:worker_threads';
import { exitNow } from '../nodejs/exit.ts';
import { messageOf } from '../thrown.ts';
import { callerOf } from './caller.ts';
import { planServers, type Configuration, type TestServers } from './configuration.ts';
import { Connection, print, workerId } from './connection.ts';
import { isGuardOff } from './guard/guard.ts';
import { callingFiles, originOf } from './migrate-function.ts';
import { countFiles, siblingFiles } from './node-test-files.ts';
import { addressOf, INHERITED, type Lease, type Usage } from './protocol.ts';
import { checkOpenSockets } from './socket-rules.ts';
import { TestFile } from './test-file.ts';
import { refuseLateStrays } from './variables/late-strays.ts';
import { printProminently } from './variables/unused.ts';

/** What the thread of lease-thread.ts gets. */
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
  const files = callingFiles();
  const outermost = files.at(-1) ?? '';
  const plans = planServers(
    servers,
    root,
    originOf(servers, outermost, { runner: 'node', execArgv: loaderOptions() }),
  );
  const hasFunction = plans.some(({ migrate }) => typeof migrate === 'object');
  const isInTestFile = outermost === process.argv[1];
  // The process of such a function would run that file's tests.
  if (isInTestFile && hasFunction)
    throw new TypeError(
      'a function in migrate cannot be in a test file; call forNodeTest in a module that the file imports first',
    );
  // A process or thread that a test starts inherits `--import`, and must use that test's servers.
  const context = env['NODE_TEST_CONTEXT'];
  const mark = addressOf(
    JSON.stringify([plans, context], (key, value: unknown) =>
      key === 'execArgv' ? undefined : value,
    ),
  );
  if (env[INHERITED] === mark || env[INHERITED] === INHERITED) return;
  const owner = context === undefined ? process.pid : process.ppid;
  const isWatching = env['WATCH_REPORT_DEPENDENCIES'] !== undefined;
  // Test files that each make the call must still share one pool.
  const caller = callerOf(plans, '', () => [...files, ...(isInTestFile ? siblingFiles() : [])]);
  const plain: Configuration = { owner, root, isWatching, servers: plans, caller };
  const configuration = JSON.stringify(plain);
  const lease = leaseBlocking(configuration);
  env[INHERITED] = mark;
  const opening = Connection.open(configuration);
  // The first test reports it.
  opening.catch(() => undefined);
  const file = new TestFile(lease, opening);
  // Unlike in the other runners, the user's modules may have run with the user's own variables.
  checkOpenSockets();
  const { after, beforeEach, afterEach } = process.getBuiltinModule('node:test');
  if (lease.targets.some(({ strict }) => strict)) afterPreloads(() => exitAtStrays(lease));
  const endings = new WeakMap<AbortSignal, () => Promise<void>>();
  beforeEach(async ({ signal, fullName }) => {
    if (signal.aborted) return;
    let ending: Promise<void> | undefined;
    const end = (): Promise<void> => (ending ??= file.endTest(fullName));
    endings.set(signal, end);
    // Unlike the hooks, the signal also reports a test that skips itself.
    signal.addEventListener('abort', () => void end(), { once: true });
    await file.beginTest(fullName);
  });
  // The next `before` has to wait for the end, which follows the test's own hooks.
  afterEach((context) => {
    if ('after' in context) context.after(endings.get(context.signal));
  });
  if (isGuardOff(env)) return;
  after(async () => {
    // cast: the answer to this request. The tests report the end of the pool.
    const usage = (await file.request({ type: 'report' }).catch(() => undefined)) as
      | Usage
      | undefined;
    if (usage?.warning !== undefined && usage.reports === countFiles(outermost))
      printProminently(usage.warning);
  });
}

/** The second check of `strict`. It exits, since `after` hooks run despite an error. */
function exitAtStrays(lease: Lease): void {
  try {
    refuseLateStrays(lease, process.env);
  } catch (error) {
    print(messageOf(error));
    exitNow(1);
  }
}

/** Calls `work` between the modules of `--import` or `--require` and the test file, unless that is loading already. */
function afterPreloads(work: () => void): void {
  const channels = ['tracing:module.import:start', 'tracing:module.require:start'];
  const listener = (message: unknown): void => {
    // cast: an import has the first two, and a `require` the last two.
    const { url, parentURL, id, parentFilename } = message as Record<string, unknown>;
    const isEntry =
      url === undefined
        ? id === process.argv[1]
        : url instanceof URL || (typeof url === 'string' && url.startsWith('file:'));
    if (!isEntry || (parentURL ?? parentFilename) !== undefined) return;
    for (const channel of channels) unsubscribe(channel, listener);
    work();
  };
  for (const channel of channels) subscribe(channel, listener);
}

/** Node's options without those that run tests, watch files or open a debugger, and without their values. */
function loaderOptions(): string[] {
  let isKept = true;
  return process.execArgv.filter((word) => {
    if (word.startsWith('-')) isKept = !/^--(experimental-)?(test|watch|inspect)/.test(word);
    return isKept;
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
  const posted: unknown = receiveMessageOnPort(port1)?.message;
  // cast: what the thread posts.
  const { result, notices } = posted as {
    result: Lease | Error;
    notices: string[];
  };
  notices.forEach(print);
  if ('servers' in result) return result;
  throw result;
}
