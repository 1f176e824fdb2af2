import { dictionary, list, optional, string } from '../../shim/src/json.ts';
import { converse, type Conversation } from './conversation.ts';
import { launch } from './launch.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions, scalar } from './read-options.ts';
import type { Server } from './server.ts';
import { Storage } from './storage.ts';
import { bytesOf } from './text.ts';

export type { Server, ServerOptions };

/** The value of a directive. A boolean stands for `yes` or `no`, and an array for several arguments. */
export type RedisValue = string | number | boolean | readonly (string | number)[];

/** The options of Redis. With a named disk, each write is in the append-only file before it is answered. */
export interface RedisOptions extends ServerOptions {
  /** The password that clients must send. By default there is none. */
  readonly password?: string;
  /** Directives of `redis.conf`, such as `{ maxmemory: '64mb' }`. They override the defaults. */
  readonly config?: Readonly<Record<string, RedisValue>>;
}

/** Starts Redis, and resolves when it has loaded its data and answers commands. */
export async function start(options: RedisOptions = {}): Promise<Server> {
  checkOptions(options, {
    password: optional(string),
    config: optional(
      dictionary((value) => (Array.isArray(value.raw) ? list(scalar) : scalar)(value)),
    ),
  });
  const { password, port = Number(directiveOf('port', options.config) ?? 6379) } = options;
  const chosen = { ...options.config, ...(password !== undefined && { requirepass: password }) };
  const setting = (name: string): string | undefined =>
    argumentOf(name, options.args) ?? directiveOf(name, chosen);
  const storage = new Storage(options);
  const config = {
    // Clients of the network and of a published port are not local to the server.
    'protected-mode': false,
    ...(await persistenceOf(storage, setting)),
    ...chosen,
    port,
  };
  const secret = setting('requirepass') ?? '';
  // Without files to load, Redis answers as soon as it listens.
  const mayHaveData = (options.disk ?? options.mounts ?? options.files) !== undefined;
  const probe = async (redis: Conversation): Promise<boolean> => {
    if (password && (await ask(redis, 'PING')).startsWith('+PONG')) {
      throw new Error(
        'Redis admits clients without the password, because its ACL overrides it; give the user "default" that password there',
      );
    }
    if (secret !== '') await ask(redis, 'AUTH', secret);
    return !(await ask(redis, 'PING')).startsWith('-LOADING');
  };
  return await launch(
    {
      title: 'Redis',
      program: new URL('./redis-server.wasm', import.meta.url),
      args: Object.entries(config).flatMap(([name, value]) => [`--${name}`, ...wordsOf(value)]),
      port,
      shutdown: 'SIGTERM',
      url: (authority) => `redis://${secret && `:${encodeURIComponent(secret)}@`}${authority}`,
      probe: mayHaveData || password ? (connection) => converse(connection, probe) : undefined,
    },
    options,
  );
}

/** The last value of a directive in the option `config`. Redis ignores the case of names. */
function directiveOf(name: string, config: RedisOptions['config'] = {}): string | undefined {
  const [, value] = Object.entries(config).findLast(([key]) => key.toLowerCase() === name) ?? [];
  return value === undefined ? undefined : wordsOf(value).join(' ');
}

/** The last value of a directive in the option `args`. */
function argumentOf(name: string, args: readonly string[] = []): string | undefined {
  const index = args.findLastIndex((word) => word.toLowerCase() === `--${name}`);
  return index === -1 ? undefined : args[index + 1];
}

/**
 * Prepares the data directory, and returns the default directives for it.
 *
 * @param setting - Returns the value that the user has given to a directive.
 */
async function persistenceOf(
  storage: Storage,
  setting: (name: string) => string | undefined,
): Promise<Record<string, RedisValue>> {
  const chosen = setting('dir');
  const dir = chosen ?? storage.persistentDirectories[0];
  if (dir === undefined || !storage.isPersistent(dir)) return { save: '' };
  const defaults = { ...(chosen === undefined && { dir }), appendfsync: 'always' };
  // Redis's own save points remain, since it saves at shutdown only if it has some.
  if (setting('appendonly')?.toLowerCase() === 'no') return defaults;

  // With an append-only file, Redis ignores a snapshot and starts empty. It does load a snapshot that has
  // the name of the append-only file of Redis 6, and moves that into its directory of such files.
  const name = setting('appendfilename') ?? 'appendonly.aof';
  const log = `${dir}/${name}`;
  const manifest = `${dir}/${setting('appenddirname') ?? 'appendonlydir'}/${name}.manifest`;
  const exists = async (path: string): Promise<boolean> =>
    storage.given(path).length > 0 || (await storage.isStored(path));
  if (!(await exists(manifest)) && !(await exists(log))) {
    const snapshot = await snapshotOf(storage, dir, chosen, setting('dbfilename') ?? 'dump.rdb');
    if (snapshot) await storage.onDisk(log, (disk, path) => disk.write(path, snapshot));
  }
  return { ...defaults, save: '', appendonly: true };
}

/** The snapshot that Redis would load without an append-only file. */
async function snapshotOf(
  storage: Storage,
  dir: string,
  chosenDir: string | undefined,
  name: string,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  const path = `${dir}/${name}`;
  const [given] = [...storage.given(path), ...storage.given(`${chosenDir ?? ''}/${name}`)];
  if (given !== undefined) return new Uint8Array(bytesOf(given));
  if (!(await storage.isStored(path))) return undefined;
  return await storage.onDisk(path, (disk, inside) => disk.read(inside));
}

/** Sends a command, and resolves to the first line of the answer. */
async function ask(redis: Conversation, ...words: string[]): Promise<string> {
  await redis.send(commandOf(...words));
  let line = '';
  while (!line.endsWith('\n')) line += String.fromCharCode(...(await redis.receive(1)));
  return line;
}

function wordsOf(value: RedisValue): string[] {
  return typeof value === 'boolean' ? [value ? 'yes' : 'no'] : [value].flat().map(String);
}

function commandOf(...words: string[]): Uint8Array {
  const encoder = new TextEncoder();
  const bulk = words.map((word) => `$${encoder.encode(word).length}\r\n${word}\r\n`);
  return encoder.encode(`*${words.length}\r\n${bulk.join('')}`);
}
