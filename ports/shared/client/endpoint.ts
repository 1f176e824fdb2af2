import type { Server } from 'backtab/server';

/** A connection's two directions. */
export type Streams = Pick<Awaited<ReturnType<Server['connect']>>, 'readable' | 'writable'>;

/** All that a client knows of its server. `backtab/test` supplies one too, so members stay compatible. */
export interface Endpoint {
  readonly url: string;
  readonly exited: Promise<unknown>;
  connect(): Promise<Streams>;
  /** Waits in real time. The client is loaded late, when a test may have replaced the timers. */
  sleep(ms: number): Promise<void>;
  /** A connection that has been silent since this `performance.now()` may be lost without having noticed it. */
  doubtfulAtMs?(): number;
  /** Changes when a session has to forget its state, as it does between two tests. */
  generation?(): number;
  /** The end of the server's output. */
  logs?(): string;
  /** Resolves when the output that has preceded the loss of a connection has probably arrived. */
  awaitLogs?(): Promise<void>;
}

/** The user, password and database in a server's URL. `URL` would take a database `..` for a parent folder. */
export function loginIn(url: string): {
  user: string;
  password: string | undefined;
  database: string;
} {
  const [, user = '', password, database = ''] =
    /\/\/(?:([^:@]*)(?::([^@]*))?@)?[^/]*\/?([^?]*)/.exec(url) ?? [];
  return {
    user: decodeURIComponent(user),
    password: password && decodeURIComponent(password),
    database: decodeURIComponent(database),
  };
}
