import { browserStorage, type NamedDisks } from '../disk/index.ts';
import type { Host } from '../host/host.ts';
import { RealHost } from '../host/real-host.ts';

/** A server's exclusive use of a directory of this machine, which need not exist yet. */
export interface DirectoryLock {
  /**
   * Call it again when a new directory has got its data, so that other users and containers see the lock.
   *
   * @throws Error with the code `EBUSY` if another server has the directory.
   */
  take(): Promise<void>;
  release(): void;
}

/** What the thread that supervises nodes uses itself. No node sees it. */
export interface Platform {
  readonly host: Host;
  /** The host of JavaScript's own sockets, whose timers do not keep a process of Node.js alive. */
  readonly backgroundHost: Host;
  /** Whether other tabs and workers have the same locks, networks and disks. */
  readonly hasTabs?: boolean;
  disks(): NamedDisks;
  directoryLock?(root: URL | string, inside: string, file?: string): DirectoryLock | undefined;
}

const host = new RealHost();

/** The platform of this thread: a browser, unless the entry point for Node.js has replaced it. */
export let platform: Platform = {
  host,
  backgroundHost: host,
  hasTabs: true,
  disks: () => browserStorage(host),
};

/** Replaces the platform. An entry point calls it before anything uses a network or a disk. */
export function usePlatform(replacement: Platform): void {
  platform = replacement;
}
