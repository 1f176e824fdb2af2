import type { Host } from '../../../host/host.ts';
import { randomId } from '../../../host/random.ts';
import { isFirefox } from '../firefox.ts';
import { hasStorageMethod } from '../storage-manager.ts';
import type { LogDirectory, LogFile, LogPlace, LogWriter } from './log-place.ts';
import { originReserve } from './origin-reserve.ts';

/** The types of a page's scripts lack what only workers have. */
interface WorkerFileHandle extends FileSystemFileHandle {
  createSyncAccessHandle?(): Promise<LogFile>;
}

/** Only workers have it. */
declare const FileSystemSyncAccessHandle: unknown;

/** Whether this worker has the APIs that a write-ahead log needs. */
export function supportsLogs(): boolean {
  return hasStorageMethod('getDirectory') && typeof FileSystemSyncAccessHandle !== 'undefined';
}

/** A directory in the origin private file system. */
class OpfsDirectory implements LogDirectory {
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  async list(): Promise<string[]> {
    const directory = await this.#handle(false).catch(unless('NotFoundError'));
    const names: string[] = [];
    for await (const name of directory?.keys() ?? []) names.push(name);
    return names;
  }

  async create(name: string): Promise<void> {
    await (await this.#handle(true)).getFileHandle(name, { create: true });
  }

  async open(name: string): Promise<LogFile | undefined> {
    try {
      return await (await this.#file(name)).createSyncAccessHandle?.();
    } catch {
      return undefined;
    }
  }

  async read(name: string, length?: number): Promise<Uint8Array | 'missing' | 'changing'> {
    const handle = await this.#file(name).catch(unless('NotFoundError'));
    if (handle === undefined) return 'missing';
    try {
      return new Uint8Array(await (await handle.getFile()).slice(0, length).arrayBuffer());
    } catch (error) {
      // Chromium cannot read a file that has changed since `getFile`, and Firefox one that shrinks.
      unless('NotReadableError', 'NoModificationAllowedError', 'AbortError')(error);
      return 'changing';
    }
  }

  async isOpen(name: string): Promise<boolean> {
    try {
      // This is the only test that pages have. The file stays as it is.
      await (await (await this.#file(name)).createWritable()).abort();
      return false;
    } catch (error) {
      if (isNamed(error, 'NoModificationAllowedError')) return true;
      // The lock comes first, so a lack of space means that the file is not open.
      unless('NotFoundError', 'QuotaExceededError')(error);
      return false;
    }
  }

  async remove(name: string): Promise<void> {
    try {
      await (await this.#handle(false)).removeEntry(name);
    } catch {
      // It is missing or open.
    }
  }

  async #file(name: string): Promise<WorkerFileHandle> {
    return (await this.#handle(false)).getFileHandle(name);
  }

  async #handle(create: boolean): Promise<FileSystemDirectoryHandle> {
    if (!hasStorageMethod('getDirectory')) {
      throw new DOMException('this browser has no origin private file system', 'NotFoundError');
    }
    return (await navigator.storage.getDirectory()).getDirectoryHandle(this.#name, { create });
  }
}

/**
 * Firefox records names in SQLite, and syncs each transaction. Chromium records them in LevelDB
 * without ever syncing it, so they wait for the operating system's write-back: up to 35 s on Linux.
 */
function browserSyncsNames(): boolean {
  return isFirefox();
}

function drainChannel(host: Host, disk: string): BroadcastChannel {
  return host.openChannel(`backtab/1/drain/${encodeURIComponent(disk)}`);
}

/** The directory of the logs in the origin private file system. */
export const LOG_DIRECTORY = 'backtab-2-logs';

const logs = new OpfsDirectory(LOG_DIRECTORY);

/** The {@link LogWriter} of a worker. */
export const writeLog: LogWriter = async (name, writes) => {
  const file = await logs.open(name);
  try {
    for (const { at, bytes } of writes) {
      if (file?.write(bytes, { at }) !== bytes.length) return false;
      file.flush();
    }
    return true;
  } catch {
    return false;
  } finally {
    file?.close();
  }
};

/** The origin private file system of this origin. */
export const opfs: LogPlace = {
  logs,
  legacyLogs: new OpfsDirectory('backtab-1-logs'),
  reserve: originReserve,

  get settlingSeconds() {
    return browserSyncsNames() ? 0 : 60;
  },

  async syncNames() {
    if (!browserSyncsNames()) return;
    // SQLite commits by deleting its journal, and only its next transaction syncs that deletion.
    await logs.create('sync');
    await logs.remove('sync');
  },

  requestDrain(host, disk) {
    const channel = drainChannel(host, disk);
    const id = randomId(host);
    const request = { isDone: false, close: () => channel.close() };
    channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      request.isDone ||= data === `drained ${id}`;
    };
    channel.postMessage(`drain ${id}`);
    return request;
  },

  serveDrainRequests(host, disk, drain) {
    const channel = drainChannel(host, disk);
    let isOpen = true;
    channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (typeof data !== 'string' || !data.startsWith('drain ')) return;
      void drain().then((isDrained) => {
        if (isDrained && isOpen) channel.postMessage(data.replace('drain', 'drained'));
      });
    };
    return () => {
      isOpen = false;
      channel.close();
    };
  },
};

/** A handler for failures that ignores the named ones. */
function unless(...names: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!names.some((name) => isNamed(error, name))) throw error;
    return undefined;
  };
}

function isNamed(error: unknown, name: string): boolean {
  return error instanceof DOMException && error.name === name;
}
