import type { Host } from '../../../host/host.ts';

/** The part of `FileSystemSyncAccessHandle` that a log uses: a file that is open for one owner. */
export interface LogFile {
  getSize(): number;
  /** @returns how many bytes there was space for, or throws */
  write(bytes: Uint8Array, options: { readonly at: number }): number;
  /** Shortens or extends the file. It throws if there is no space. */
  truncate(size: number): void;
  /** Returns when everything that was written survives a power loss. */
  flush(): void;
  close(): void;
}

/** Bytes to write at an offset of a log. */
export interface LogWrite {
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** Writes to a log that is not open, with a flush after each write. Resolves to whether all succeeded. */
export type LogWriter = (file: string, writes: readonly LogWrite[]) => Promise<boolean>;

/** A page's request to a worker to act as its {@link LogWriter}. */
export interface WriteLogMessage {
  readonly type: 'write-log';
  readonly file: string;
  readonly writes: readonly LogWrite[];
}

/** Space that all disks of an origin keep for removals. Neither method fails. */
export interface Reserve {
  /** Takes up to that many more parts of the space, if they are free. */
  keep(host: Host, parts: number): Promise<void>;
  /** Frees the space. Resolves to the number of its parts. */
  release(): Promise<number>;
}

/** A directory of log files. */
export interface LogDirectory {
  list(): Promise<string[]>;
  /** Creates an empty file. */
  create(name: string): Promise<void>;
  /** Undefined if the file is missing or open, or if this context cannot open files, as pages cannot. */
  open(name: string): Promise<LogFile | undefined>;
  /**
   * The first `length` bytes of a file, or all of it. The result is `changing` if its owner keeps
   * writing to it, which can make reading impossible.
   */
  read(name: string, length?: number): Promise<Uint8Array | 'missing' | 'changing'>;
  /** Whether a worker has the file open. */
  isOpen(name: string): Promise<boolean>;
  /** Removes a file unless it is open. It never fails. */
  remove(name: string): Promise<void>;
}

/** A request that may never be answered. */
export interface DrainRequest {
  /** Whether the store has all commits from before the request. */
  readonly isDone: boolean;
  close(): void;
}

/** What write-ahead logs need from a browser. */
export interface LogPlace {
  readonly logs: LogDirectory;
  /** The logs of version 2 disks. */
  readonly legacyLogs: LogDirectory;
  readonly reserve?: Reserve;
  /** Seconds from a file's creation until its name survives a power loss, given `syncNames`. */
  readonly settlingSeconds: number;
  /** Makes the names of the files durable, as far as the browser allows. */
  syncNames(): Promise<void>;
  /** Asks a disk's owner to drain its log. */
  requestDrain(host: Host, disk: string): DrainRequest;
  /**
   * Answers the requests for a disk, until the returned function is called.
   *
   * @param drain - resolves to whether the store now has all commits from before the call
   */
  serveDrainRequests(host: Host, disk: string, drain: () => Promise<boolean>): () => void;
}
