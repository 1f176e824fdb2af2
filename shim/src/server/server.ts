/// <reference lib="esnext.disposable" preserve="true" />
import type { ExitStatus, SignalName, TCPSocketOpenInfo } from '../index.ts';

/** A server's data at one moment. It never changes, and the garbage collector frees it. */
export interface Snapshot {
  /** The package that can start it, without the scope `@backtab`, such as `postgres-18`. */
  readonly server: string;
  /** Resolves to the contents of its file, which include the server's password. */
  bytes(): Promise<Uint8Array<ArrayBuffer>>;
  /**
   * Writes its file, for `from` in other processes or pages.
   *
   * @param location - A file in Node.js, which is replaced atomically, or an HTTP URL that accepts `PUT`.
   */
  save(location: string | URL): Promise<void>;
}

/** A snapshot, or the path, URL or contents of a saved one. In a page, a string is a URL. */
export type SnapshotSource = Snapshot | string | URL | Uint8Array | Blob;

/** Faults for testing a server's clients. Each method resolves when its fault is in effect. */
export interface ServerFaults {
  /** Resets the TCP connections of all clients. The server goes on, and accepts new ones. */
  dropConnections(): Promise<void>;
  /**
   * Delays all that the server sends to its clients over TCP.
   *
   * @param ms - 0 to 30,000 milliseconds.
   */
  latency(ms: number): Promise<void>;
  /**
   * Kills the server and starts it again at the same `url`, without other faults. Only data that it has
   * synced is sure to survive. Resolves when it has recovered.
   */
  crash(): Promise<void>;
  /** Makes each write fail with `ENOSPC` that would make a file larger. */
  fillDisk(): Promise<void>;
  /** Ends `latency` and `fillDisk`. If the full disk has made the server exit, it starts again. */
  heal(): Promise<void>;
}

/**
 * The time that a server sees. Each method resolves when the next statement on any connection sees the new
 * time, and the clock keeps running from there. An invalid argument is a `TypeError`.
 */
export interface ServerClock {
  /**
   * Sets the clock, forward or back.
   *
   * @param time - A `Date`, milliseconds since 1970, or an ISO 8601 string, from 1970 to 2199.
   */
  set(time: Date | number | string): Promise<void>;
  /**
   * Moves the clock forward.
   *
   * @param ms - 0 or more milliseconds.
   */
  advance(ms: number): Promise<void>;
}

/** A server that is ready for clients. `await using` stops it. */
export interface Server extends AsyncDisposable {
  /**
   * The host for clients. In Node.js it is an address of this machine. In a page, or with
   * `publish: false`, it is the server's name in its network.
   */
  readonly host: string;
  /** The port for clients, on `host`. It is 0 for a program that was started without one. */
  readonly port: number;
  /** The URL for clients, such as `redis://127.0.0.1:40123`. It includes a password if there is one, and is empty without a port. */
  readonly url: string;
  /**
   * The environment variables from which the usual clients take the server's address: `DATABASE_URL` and
   * `PG*` for PostgreSQL, `DATABASE_URL` and `MYSQL_*` for MariaDB, and `REDIS_URL` for Redis and Valkey.
   */
  readonly env: Readonly<Record<string, string>>;
  /** Where other nodes of its network reach the server. Use `name` for `Faults`. */
  readonly node: {
    readonly network: string;
    readonly name: string;
    readonly ip: string;
    readonly port: number;
  };
  /** Resolves when the server has ended, but not when it restarts. It never rejects. */
  readonly exited: Promise<ExitStatus>;
  /** Opens a TCP connection to the server through its network, in a page or in Node.js. */
  connect(): Promise<TCPSocketOpenInfo>;
  /** Returns the last 65,536 characters that the server has printed. */
  logs(): string;
  /**
   * Captures the server's data, for `from` and `restore`. The server goes on. A program without a port
   * that has a named `disk` may also have ended.
   *
   * @throws Error with the code `ENOTSUP` if the data is in one of `mounts`.
   */
  snapshot(): Promise<Snapshot>;
  /**
   * Replaces the server's data, also on its named `disk`, and resolves when it is ready again. It keeps its
   * `url` and its options, loses its faults, and has the real time again. Open connections are reset, and new ones wait.
   *
   * @throws Error with the code `EINVAL` if the snapshot is damaged or of another package. The server then
   *   goes on unchanged.
   */
  restore(snapshot: SnapshotSource): Promise<void>;
  /** Faults for testing its clients. They need no option. */
  readonly faults: ServerFaults;
  /** Sets and advances the time that it sees. */
  readonly clock: ServerClock;
  /**
   * Lets Node.js exit while the server runs, which ends it as `kill` does. A pending call of one of its
   * methods still completes, and a client's open connection still keeps Node.js running. In a page it does
   * nothing.
   */
  unref<Self>(this: Self): Self;
  /** Undoes `unref`. */
  ref<Self>(this: Self): Self;
  /** Sends a signal. Without one, the server crashes: only data that it has synced survives. */
  kill(signal?: SignalName): void;
  /**
   * Ends the server, and resolves when its ports and disks are free. A server with a named
   * disk shuts down cleanly first. Calling it again, or after the server has ended, does nothing.
   * A `shared` server goes on while it has another handle, in any tab.
   *
   * @throws Error if the shutdown failed or timed out. The server has then ended too.
   */
  stop(): Promise<void>;
}
