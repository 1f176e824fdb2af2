/** Makes the thread that loads this module an origin: the supervisor of nodes on worker threads. */
import { JsonValue, string } from '../json.ts';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isMainThread, MessageChannel, type Worker } from 'node:worker_threads';
import { RealHost } from '../host/real-host.ts';
import { pagePorts } from '../page/origin-ports.ts';
import { usePlatform } from '../page/platform.ts';
import type { FromWorker, ToWorker } from '../common/protocol.ts';
import { fileStorage } from '../disk/store/file/index.ts';
import { type LockHolder, MemoryLocks } from '../host/locks.ts';
import { useLauncher, type Launcher } from '../page/launcher.ts';
import { messageOf } from '../thrown.ts';
import { nameOfUrl, parseUrl } from '../urls.ts';
import { CodeCache, type CacheMessage } from './code-cache.ts';
import { HostDirectoryLock } from './directory-lock.ts';
import { runtimeProblem } from './engine.ts';
import { KEEPER, type Connect } from './keeper/protocol.ts';
import { KeeperLink } from './keeper/thread.ts';
import { runtimeName } from './runtime-name.ts';
import { createClientState, resetClients } from './publish/reset-on-kill.ts';
import { splitProgram } from './split-programs.ts';
import { serveLocks } from './thread-locks.ts';
import { threadOrigin, type ThreadData } from './thread-platform.ts';
import { nodeThread, startThread } from './threads.ts';
import { staleCopyProblem } from './worker-copy.ts';

/**
 * Deno searches all that a worker receives for ports, and visits each byte of an array. That takes many
 * seconds for a disk. It does not look into a Set.
 */
const WALKS_MESSAGES = runtimeName === 'deno';

const origin = crypto.randomUUID();
const thread = threadOrigin(origin, (): LockHolder => {
  checkVersion();
  return locks.holder();
});
const host = new RealHost(thread);
const locks = new MemoryLocks(host);
const codeCache = new CodeCache();
const backgroundHost = new RealHost(thread, true);
let diskDirectory: string | undefined;

/**
 * Sets the directory of named disks, for later calls. The default is the environment variable
 * `BACKTAB_DISKS`, or else `.backtab` in the working directory.
 */
export function setDiskDirectory(path: string): void {
  if (path === '') throw new TypeError('the directory of disks must not be the empty string');
  diskDirectory = resolve(string(new JsonValue(path, ['path'])));
}

/** The default is fixed at its first use, so that `process.chdir` does not hide disks. */
function directoryOfDisks(): string {
  return (diskDirectory ??= resolve(process.env['BACKTAB_DISKS'] || '.backtab'));
}

function checkVersion(): void {
  const problem = runtimeProblem();
  if (problem !== undefined) throw new Error(problem);
}

const threadLauncher: Launcher = {
  check: checkVersion,
  keyOf: (script) => [directoryOfDisks(), script],
  // It relies on how V8 in Node.js shares compiled code between threads.
  ...(runtimeName === 'node' && { split: (program) => splitProgram(backgroundHost, program) }),
  resolveUrl: (url) =>
    typeof url !== 'string' || /^(file:|https?:|data:|blob:|[a-z][a-z0-9+.-]+:\/\/)/i.test(url)
      ? parseUrl(url)
      : pathToFileURL(url),
  launch(node, script, events, isForServers) {
    const { port1, port2 } = new MessageChannel();
    const url = this.resolveUrl(script ?? new URL('./node-worker.cjs', import.meta.url));
    const scriptCache = WALKS_MESSAGES ? 'none' : codeCache.forWorker(url.href);
    const data: ThreadData = {
      origin,
      isNested: !isMainThread,
      diskDirectory: directoryOfDisks(),
      locks: port2,
      clients: createClientState(),
    };
    const worker = nodeThread(url, scriptCache, node.name, isForServers);
    worker.postMessage(data, [port2]);
    const releaseLocks = serveLocks(locks, port1);
    const failed = (error: unknown): void => {
      const cause = (script && staleCopyProblem(url)) || messageOf(error);
      events.failed(`the node's worker at ${nameOfUrl(url)} failed: ${cause}`);
    };
    // In `process.exit`, it may end before the nodes that use its descriptors. A nested one ignores the option.
    const startKeeper = (): Worker =>
      startThread(url, { name: 'backtab files', workerData: KEEPER, trackUnmanagedFds: false });
    const keeper = new KeeperLink(worker, startKeeper, failed);
    worker.on('message', (message: FromWorker | CacheMessage | Connect) => {
      if (message.type === 'cache-script' || message.type === 'cache-module')
        codeCache.add(url.href, message);
      else if (message.type === 'connect-keeper') keeper.connect(message);
      else events.message(message);
    });
    worker.on('error', failed);
    return {
      ports: pagePorts,
      post(message, transfer) {
        // cast: only buffers and ports are transferred, which Node.js has too.
        worker.postMessage(
          WALKS_MESSAGES ? new Set([message]) : message,
          transfer as ArrayBuffer[],
        );
      },
      setIdle(isIdle) {
        for (const handle of [worker, port1]) handle[isIdle ? 'unref' : 'ref']();
      },
      terminate() {
        resetClients(data.clients, () => worker.postMessage({ type: 'kill' } satisfies ToWorker));
        releaseLocks();
        return keeper.terminateWorker();
      },
    };
  },
};

usePlatform({
  host,
  backgroundHost,
  disks() {
    checkVersion();
    return fileStorage(host, directoryOfDisks());
  },
  directoryLock(root, inside, file) {
    const { protocol, href } = threadLauncher.resolveUrl(root);
    if (protocol !== 'file:') return undefined;
    return new HostDirectoryLock(host, fileURLToPath(href), inside, file);
  },
});
useLauncher(threadLauncher);
