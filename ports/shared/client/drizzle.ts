/**
 * What the drivers for Drizzle share. They work with versions 0 and 1, and so import by name only what both have.
 * Their classes have no private members, which Vue's proxies could not read.
 */
import { sql, type DrizzleConfig, type Logger, type SQL } from 'drizzle-orm';
import type { PoolOptions } from './types.ts';

export type Schema = Record<string, unknown>;

/** The arguments of Drizzle's sessions. */
export interface Settings<Dialect> {
  readonly dialect: Dialect;
  /** The schema in version 0, and the relations in version 1. Its early releases take both. */
  readonly tables: readonly [never];
  readonly options: { logger?: Logger } & Pick<DrizzleConfig, 'cache'>;
}

/** Returns an export that only one version has. */
export const exportOf = (module: object, name: string): unknown => Reflect.get(module, name);

/** Returns a function of version 1 that a driver needs for its conversions. */
export function codecFunctionOf(core: object, name: string): (...args: unknown[]) => unknown {
  const found = exportOf(core, name);
  if (typeof found !== 'function')
    throw new Error(
      `this prerelease of Drizzle 1 does not export ${name}; install drizzle-orm 1.0.0-rc.5 or later`,
    );
  return (...args): unknown => Reflect.apply(found, undefined, args);
}

/**
 * Lets Drizzle read its own options.
 *
 * @param proxy - Its proxy driver.
 * @throws TypeError if `server` is none.
 */
export function settingsOf<Dialect>(
  server: unknown,
  config: object,
  proxy: (callback: never, config: never) => object,
): Settings<Dialect> {
  if (!('pool' in Object(server)))
    throw new TypeError('drizzle takes a running server, as in drizzle(await start(), { schema })');
  // cast: the callback is never called, and these are the session's members in both versions.
  const { session } = proxy(undefined as never, config as never) as {
    session: { dialect: Dialect; logger: Logger; schema?: object; relations?: object };
  };
  const { dialect, logger } = session;
  const names = (['relations', 'schema'] as const).filter((name) => name in session);
  // cast: their number and types depend on the version.
  const tables = names.map((name) => session[name]) as never;
  return { dialect, tables, options: { ...config, logger } };
}

/** The members that a driver adds to its database. */
export function membersOf(server: unknown, { options: { cache } }: Settings<unknown>): object {
  return { $client: server, ...(cache && { $cache: { invalidate: cache.onMutate.bind(cache) } }) };
}

/** Gives a result's bytes the class `Buffer` where there is one, as the drivers `pg` and mysql2 do. */
export function withBuffers<Result extends { readonly rows: readonly object[] }>(
  result: Result,
): Result {
  if (typeof Buffer !== 'function') return result;
  const convert = (holder: object): void => {
    for (const [key, value] of Object.entries<unknown>(holder as Schema)) {
      if (Array.isArray(value)) convert(value);
      else if (ArrayBuffer.isView(value))
        Reflect.set(holder, key, Buffer.from(value.buffer, value.byteOffset, value.byteLength));
    }
  };
  result.rows.forEach(convert);
  return result;
}

/** Returns a function that makes a pool at its first call, and again only if that has failed. */
export function poolOnDemand<Pool>(
  server: { pool(options: PoolOptions): Promise<Pool> },
  { max = 10 }: PoolOptions,
): () => Promise<Pool> {
  let pool: Promise<Pool> | undefined;
  return () =>
    (pool ??= server.pool({ max }).catch((error: unknown) => {
      pool = undefined;
      throw error;
    }));
}

let savepoints = 0;

/** Runs a nested transaction. */
export async function inSavepoint<Outer extends { execute(query: SQL): Promise<unknown> }, T>(
  outer: Outer,
  work: (transaction: Outer) => Promise<T>,
): Promise<T> {
  const savepoint = sql.raw(`savepoint backtab_${++savepoints}`);
  await outer.execute(savepoint);
  try {
    const result = await work(outer);
    await outer.execute(sql`release ${savepoint}`);
    return result;
  } catch (error) {
    // If this fails, the outer transaction is gone too, and its commit will say so.
    await outer.execute(sql`rollback to ${savepoint}`).catch(() => undefined);
    throw error;
  }
}
