import { dictionary, list, optional, string } from '../../shim/src/json.ts';
import { converse, type Conversation } from './conversation.ts';
import { launch } from './launch.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions, scalar } from './read-options.ts';
import type { Server } from './server.ts';

export type { Server, ServerOptions };

/** The value of a directive. A boolean stands for `yes` or `no`, and an array for several arguments. */
export type RedisValue = string | number | boolean | readonly (string | number)[];

/** The options of Redis. With `disk`, each write is in the append-only file before it is answered. */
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
  const { password, port = Number(options.config?.['port'] ?? 6379) } = options;
  const config: Record<string, RedisValue> = {
    // Clients of the network and of a published port are not local to the server.
    'protected-mode': false,
    save: '',
    ...(options.disk !== undefined && { appendonly: true, appendfsync: 'always' }),
    ...options.config,
    ...(password !== undefined && { requirepass: password }),
    port,
  };
  const secret = String(config['requirepass'] ?? '');
  // Without files to load, Redis answers as soon as it listens.
  const mayHaveData = (options.disk ?? options.mounts ?? options.files) !== undefined;
  return await launch(
    {
      title: 'Redis',
      program: new URL('./redis-server.wasm', import.meta.url),
      args: Object.entries(config).flatMap(([name, value]) => [`--${name}`, ...wordsOf(value)]),
      port,
      shutdown: 'SIGTERM',
      url: (authority) => `redis://${secret && `:${encodeURIComponent(secret)}@`}${authority}`,
      probe: mayHaveData
        ? (connection) => converse(connection, (redis) => hasLoaded(redis, secret))
        : undefined,
    },
    options,
  );
}

async function hasLoaded(redis: Conversation, password: string): Promise<boolean> {
  const ask = async (...words: string[]): Promise<string> => {
    await redis.send(commandOf(...words));
    let line = '';
    while (!line.endsWith('\n')) line += String.fromCharCode(...(await redis.receive(1)));
    return line;
  };
  if (password !== '') await ask('AUTH', password);
  return !(await ask('PING')).startsWith('-LOADING');
}

function wordsOf(value: RedisValue): string[] {
  return typeof value === 'boolean' ? [value ? 'yes' : 'no'] : [value].flat().map(String);
}

function commandOf(...words: string[]): Uint8Array {
  const encoder = new TextEncoder();
  const bulk = words.map((word) => `$${encoder.encode(word).length}\r\n${word}\r\n`);
  return encoder.encode(`*${words.length}\r\n${bulk.join('')}`);
}
