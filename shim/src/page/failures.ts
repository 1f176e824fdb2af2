/** Tells the console of the failures of nodes that would otherwise go unnoticed. */
import type { Cancel } from '../host/clock.ts';
import { platform } from './platform.ts';
import type { ExitStatus, Node } from './spawn.ts';

/** A caller may first read the output to its end, and only then look at `exited`. */
const GRACE_MS = 100;

/** How often a wait looks for a failure of its node. A supervisor has usually restarted one by then. */
const LOOK_EVERY_MS = 1000;

const MOST_LINES = 10;

/** What has happened to each node of this page whose last run has failed, by network and by name or address. */
const failures = new Map<string, string>();

/** Where a node is, as far as its options say. */
interface Place {
  readonly network: string;
  readonly name?: string | undefined;
  readonly ip?: string | undefined;
}

function describe({ status, reason, message }: ExitStatus): string | undefined {
  if (reason === 'killed' || status === 0) return undefined;
  if (reason === 'exit') return `has exited with status ${status}`;
  return `${reason === 'trap' ? 'has crashed' : 'could not run'}: ${message}`;
}

/**
 * Logs a node's failure, unless its caller has looked at a promise that reports it.
 *
 * @param title - How the message names the node.
 * @param lastErrors - Returns the end of its standard error.
 */
export function watchForFailure(
  node: Node,
  place: Place,
  title: string,
  lastErrors: () => string,
): void {
  const { exited, started } = node;
  const seen = new Set<string>();
  for (const key of ['exited', 'started', 'exports'] as const) {
    let promise: unknown = node[key];
    Object.defineProperty(node, key, {
      get: () => (seen.add(key), promise),
      set(replacement: unknown) {
        promise = replacement;
      },
    });
  }
  // A name or an address that the network has chosen soon belongs to another node.
  const keys = [place.name, place.ip].flatMap((host) => (host ? `${place.network}/${host}` : []));
  for (const key of keys) failures.delete(key);
  const hasStarted = started.then(
    () => true,
    () => false,
  );
  void Promise.all([exited, hasStarted]).then(([status, wasRunning]) => {
    const what = describe(status);
    if (what === undefined) return;
    for (const key of keys) failures.set(key, what);
    const isObserved = (): boolean => (wasRunning ? seen.has('exited') : seen.size > 0);
    if (isObserved()) return;
    platform.host.after(GRACE_MS, () => {
      if (isObserved()) return;
      const lines = lastErrors().trimEnd().split('\n').slice(-MOST_LINES).join('\n');
      console.error(`backtab: ${title} ${what}${lines && `\nIts last lines of stderr:\n${lines}`}`);
    });
  });
}

/** Says once why a wait for a listener goes on, if that host is a node of this page that has failed. */
export function explainWait(network: string, host: string, port: number): Cancel {
  const look = (): void => {
    const what =
      failures.get(`${network}/${host}`) ?? failures.get(`${network}/${host.replace(/\..*/, '')}`);
    if (what === undefined) cancel = platform.host.after(LOOK_EVERY_MS, look);
    else
      console.warn(
        `backtab: waitForListener is still waiting for ${host}:${port}, because that node ${what}`,
      );
  };
  let cancel = platform.host.after(LOOK_EVERY_MS, look);
  return () => cancel();
}
