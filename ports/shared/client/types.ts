/** The public types that the clients share. */

/** The options of a call that can be cancelled. */
export interface AbortOptions {
  /**
   * Aborting it cancels the call, which rejects with the signal's reason. A statement that the server has
   * already completed resolves as usual.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The options of a pool of connections. */
export interface PoolOptions {
  /** Kysely passes it. It has no effect, because making a pool opens no connection. @hidden */
  readonly signal?: AbortSignal | undefined;
  /** The most connections that it opens. Further requests wait. The default is 10. */
  readonly max?: number;
}

/** The options of a subscription to a channel. */
export interface ListenOptions {
  /**
   * Called when the subscription is active again after a restore, a crash or a takeover. Messages may have
   * been missed, so read the data again.
   */
  readonly onReconnect?: () => void;
}

/** The options of a query. */
export interface RowOptions extends AbortOptions {
  /** With `array`, each row is an array in the order of `fields`, which keeps columns of the same name. */
  readonly rowMode?: 'object' | 'array';
  /** With `text`, dates and timestamps are the server's text, which keeps their microseconds. */
  readonly dates?: 'date' | 'text';
}
