import { dictionary, list, optional, string } from '../../shim/src/json.ts';
import { converse, type Conversation } from '../../servers/src/conversation.ts';
import { launch } from '../../servers/src/launch.ts';
import type { ServerOptions } from '../../servers/src/options.ts';
import { checkOptions, scalar } from '../../servers/src/read-options.ts';
import type { Server } from '../../servers/src/server.ts';
import { Storage } from '../../servers/src/storage.ts';
import { argumentsOf, valueOf, withIncluded, type Directive } from './directives.ts';
import { bytesOf } from '../../servers/src/text.ts';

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

/** Where Debian and the Docker image have the data, and so where users mount a disk for it. */
const USUAL_DIRECTORY = /^(\/data|\/var\/lib\/redis)$/;

/** Starts Redis, and resolves when it has loaded its data and answers commands. */
export async function start(options: RedisOptions = {}): Promise<Server> {
  checkOptions(options, {
    password: optional(string),
    config: optional(
      dictionary((value) => (Array.isArray(value.raw) ? list(scalar) : scalar)(value)),
    ),
  });
  const { password, port = Number(valueOf('port', directivesOf(options.config)) ?? 6379) } =
    options;
  const chosen = { ...options.config, ...(password !== undefined && { requirepass: password }) };
  const storage = new Storage(options);
  const directives = await withIncluded(
    [...directivesOf(chosen), ...argumentsOf(options.args)],
    storage,
  );
  const setting = (name: string): string | undefined => valueOf(name, directives);
  const config = {
    ...(await persistenceOf(storage, directives)),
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
      args: Object.entries(config).flatMap(([name, value]) => [`--${name}`, ...wordsOf(value)]),
      port,
      shutdown: 'SIGTERM',
      url: (authority) => `redis://${secret && `:${encodeURIComponent(secret)}@`}${authority}`,
      probe: mayHaveData || password ? (connection) => converse(connection, probe) : undefined,
    },
    options,
  );
}

function directivesOf(config: RedisOptions['config'] = {}): Directive[] {
  return Object.entries(config).map(([name, value]) => [name, wordsOf(value).join(' ')]);
}

/** Prepares the data directory, and returns the default directives for it, given the user's. */
async function persistenceOf(
  storage: Storage,
  directives: readonly Directive[],
): Promise<Record<string, RedisValue>> {
  const setting = (name: string): string | undefined => valueOf(name, directives);
  const chosen = setting('dir');
  const dir = chosen ?? storage.defaultDirectory(USUAL_DIRECTORY);
  if (dir === undefined || !storage.isPersistent(dir)) return { save: '' };
  const defaults = { ...(chosen === undefined && { dir }), appendfsync: 'always' };
  // Save points on a mount are a choice of snapshots, and a file in an archive may make that choice.
  const mayWantSnapshots =
    Boolean(setting('save')) ||
    directives.some(([name, path]) => /^include$/i.test(name) && storage.isInArchive(path));
  const appends =
    setting('appendonly') ?? (mayWantSnapshots && !storage.isPersistent('/') ? 'no' : 'yes');
  // Redis's own save points remain, since it saves at shutdown only if it has some.
  if (appends.toLowerCase() === 'no') return defaults;

  // With an append-only file, Redis ignores a snapshot and starts empty. It does load a snapshot that has
  // the name of the append-only file of Redis 6, and moves that into its directory of such files.
  const name = setting('appendfilename') ?? 'appendonly.aof';
  const log = `${dir}/${name}`;
  const manifest = `${dir}/${setting('appenddirname') ?? 'appendonlydir'}/${name}.manifest`;
  if (!(await storage.exists(manifest)) && !(await storage.exists(log))) {
    const dump = setting('dbfilename') ?? 'dump.rdb';
    const snapshot =
      storage.given(`${chosen ?? ''}/${dump}`) ?? (await storage.read(`${dir}/${dump}`));
    if (snapshot !== undefined) {
      await storage.onDisk(log, (disk, path) =>
        disk.write(path, new Uint8Array(bytesOf(snapshot))),
      );
    }
  }
  return { ...defaults, save: '', appendonly: true };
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
