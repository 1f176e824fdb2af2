import { browserProblem } from '../abi/browser-problem.ts';
import { namedDisksOf, type NodeDescription } from '../common/description.ts';
import type { FromWorker, ToWorker } from '../common/protocol.ts';
import type { PortBroker } from '../net/carrier/port.ts';
import { originPorts } from './origin-ports.ts';
import { askForPersistence } from './persistence.ts';
import { platform } from './platform.ts';
import { pageUrl, parseUrl } from '../urls.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import { crashOf, startFailureOf, startWorker, workerScript } from './web-worker.ts';

declare const WorkerGlobalScope: unknown;

/** A node's worker, as seen by the thread that supervises it. */
export interface NodeWorker {
  /** Finds message ports to the workers of other nodes. */
  readonly ports: PortBroker;
  post(message: ToWorker, transfer: Transferable[]): void;
  /** Ends the worker. Returns a promise if the platform reports when its resources are free. */
  terminate(): Promise<unknown> | undefined;
  /** An idle worker does not keep a process of Node.js alive. */
  readonly setIdle?: (isIdle: boolean) => void;
  /** Does for a later node of this worker what `launch` did for the first. */
  readonly adopt?: (node: NodeDescription) => void;
}

/** The events of a {@link NodeWorker}. */
export interface WorkerEvents {
  readonly message: (message: FromWorker) => void;
  /** The worker could not be loaded, or has crashed. */
  failed(reason: string): void;
  /** The page is about to go away. */
  pagehide(): void;
}

/** Starts the workers of nodes. */
export interface Launcher {
  /** @throws Error if this is the wrong kind of environment for `spawn`. */
  check(): void;
  /** Resolves the location of a program or script that the user gave. */
  resolveUrl(location: URL | string): URL;
  /**
   * @param script - The user's `workerUrl`.
   * @param isForServers - Whether it is to run a server package's program, perhaps many times.
   * @throws Error with the cause and the remedy.
   */
  launch(
    node: NodeDescription,
    script: URL | string | undefined,
    events: WorkerEvents,
    isForServers?: boolean,
  ): NodeWorker;
  /** All that a new worker depends on, as JSON, for deciding whether an idle one can take its place. */
  keyOf(script: URL | string | undefined): unknown;
  /** How many workers wait for a later `spawn`, and for how long. By default none does. */
  readonly idleWorkers?: readonly [most: number, idleMs: number];
  /** Compiles a server's program for all its workers, where they can read its file again. Never rejects. */
  readonly split?: (program: URL) => Promise<SplitProgram | undefined>;
}

/** The launcher of this thread: a browser's, unless the entry point for Node.js has replaced it. */
export let launcher: Launcher = {
  check() {
    if (typeof Worker !== 'undefined') return;
    if (typeof WorkerGlobalScope !== 'undefined') {
      throw new Error(
        'this scope has no Worker, as a service worker has none, so it cannot run a node; call spawn in a page or a dedicated worker, and reach the node from here with network()',
      );
    }
    throw new Error(
      "this is backtab's build for browsers, and there is no Worker here; in Node.js, import 'backtab/node', or resolve packages with the export condition 'node' instead of 'browser'",
    );
  },
  resolveUrl(url) {
    // A worker can spawn nodes, too, and has no document.
    return parseUrl(url, typeof document === 'undefined' ? location.href : document.baseURI);
  },
  launch: (node, script, events) => launchWebWorker(node, script, events),
  // The meaning of a relative URL changes with the page's address.
  keyOf: (script) => script && [String(script), URL.canParse(script) ? '' : pageUrl()],
  idleWorkers: [4, 10_000],
};

/** Replaces the launcher. An entry point calls it before the first `spawn`. */
export function useLauncher(replacement: Launcher): void {
  launcher = replacement;
}

/** As {@link Launcher.launch} in a browser. `start` may take the worker's script from a copy. */
export function launchWebWorker(
  node: NodeDescription,
  script: URL | string | undefined,
  events: WorkerEvents,
  start = (): Worker => startWorker(script, node.name ?? 'backtab node'),
): NodeWorker {
  const problem = browserProblem();
  if (problem !== undefined) throw new Error(problem);
  const worker = start();
  const url = workerScript(script);
  let hasPosted = false;
  let isTerminated = false;
  worker.onmessage = (event) => {
    hasPosted = true;
    // cast: the worker is ours and posts nothing else (see protocol.ts).
    events.message(event.data as FromWorker);
  };
  const fail = (reason: string): void => {
    if (!isTerminated) events.failed(reason);
  };
  worker.onerror = (event) => {
    event.preventDefault();
    const { message = '' } = event as Partial<ErrorEvent>;
    if (hasPosted) fail(crashOf(url, message));
    else void startFailureOf(url, message).then(fail);
  };
  const onPageHide = (): void => events.pagehide();
  addEventListener('pagehide', onPageHide);
  preparePage(node);
  return {
    ports: originPorts(url, script),
    adopt: preparePage,
    post: (message, transfer) => worker.postMessage(message, transfer),
    terminate() {
      isTerminated = true;
      worker.terminate();
      removeEventListener('pagehide', onPageHide);
      return undefined;
    },
  };
}

function preparePage(node: NodeDescription): void {
  if (namedDisksOf(node).length > 0) askForPersistence(node.persist);
  // While the page keeps its machine's id, its next node can immediately take over what a dead one
  // held in a network across machines. Without the id, that node only has to wait.
  if (typeof node.carrier === 'object') platform.host.machine().catch(() => undefined);
}
