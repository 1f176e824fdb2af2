/// <reference lib="esnext.disposable" preserve="true" />
import type { ExitStatus, SignalName, TCPSocketOpenInfo } from '../../shim/src/index.ts';

/** A server that is ready for clients. `await using` stops it. */
export interface Server extends AsyncDisposable {
  /**
   * The host for clients. In Node.js it is an address of this machine. In a page, or with
   * `publish: false`, it is the server's name in its network.
   */
  readonly host: string;
  /** The port for clients, on `host`. */
  readonly port: number;
  /** The URL for clients, such as `redis://127.0.0.1:40123`. It includes a password if there is one. */
  readonly url: string;
  /** Where other nodes of its network reach the server. Use `name` for `Faults`. */
  readonly node: {
    readonly network: string;
    readonly name: string;
    readonly ip: string;
    readonly port: number;
  };
  /** Resolves when the server has ended, for any reason. It never rejects. */
  readonly exited: Promise<ExitStatus>;
  /** Opens a TCP connection to the server through its network, in a page or in Node.js. */
  connect(): Promise<TCPSocketOpenInfo>;
  /** Returns the last 65,536 characters that the server has printed. */
  logs(): string;
  /** Sends a signal. Without one, the server crashes: only data that it has synced survives. */
  kill(signal?: SignalName): void;
  /**
   * Ends the server, and resolves when its thread, ports and disks are free. A server with a named
   * disk shuts down cleanly first. Calling it again, or after the server has ended, does nothing.
   *
   * @throws Error if the shutdown failed or timed out. The server has then ended too.
   */
  stop(): Promise<void>;
}
