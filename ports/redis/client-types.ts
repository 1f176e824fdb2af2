/** The types of the client of Redis and Valkey. */
import type { ListenOptions } from '../shared/client/types.ts';

export type { ListenOptions };

/** An argument of a command. A typed array is sent as its bytes. */
export type Argument = string | number | bigint | ArrayBufferView | ArrayBuffer | Blob;

/**
 * A reply in the protocol RESP2, so a hash is a flat array. A string that is not UTF-8 is a `Uint8Array`, and an
 * integer beyond `Number.MAX_SAFE_INTEGER` is a bigint. The reply of `EXEC` has an `Error` for each failed command.
 */
export type Reply = string | Uint8Array | number | bigint | null | Error | Reply[];

/** The methods that connect with the password of `url`. The first call loads their code. */
export interface RedisClient {
  /**
   * Sends a command, such as `command('SET', 'k', 'v')`. Calls are pipelined in order on one connection, so `MULTI`,
   * `WATCH` and `SELECT` work. A command that blocks, such as `BLPOP`, gets a connection of its own. `SELECT` and
   * `AUTH` survive a restore, a crash and a takeover.
   *
   * An error's `code` is the first word of the server's message, such as `WRONGTYPE`, or one of these:
   *
   * - `ERR_OUTCOME_UNKNOWN`: the connection was lost after the command was sent. It is not repeated.
   * - `ERR_ROLLED_BACK`: the connection was lost after `MULTI` or `WATCH`. Commands fail until `EXEC`, `DISCARD` or
   *   the next `MULTI`.
   * - `ERR_SERVER_ENDED`: the server had ended before.
   * - `ENOTSUP`: the command changes the protocol, as `SUBSCRIBE`, `MONITOR` and `HELLO 3` do.
   */
  readonly command: <Result = Reply>(name: string, ...args: Argument[]) => Promise<Result>;
  /** As `command`, but each string of the reply is a `Uint8Array`. */
  readonly commandBytes: RedisClient['command'];
  /**
   * Calls `callback` with each message of a channel, also after a restore, a crash or a takeover. Resolves, once
   * the server has confirmed it, to a function that ends this subscription.
   */
  readonly subscribe: (
    channel: string,
    callback: (message: string | Uint8Array) => void,
    options?: ListenOptions,
  ) => Promise<() => Promise<void>>;
}
