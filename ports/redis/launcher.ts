/** How Redis and Valkey start, and how their data becomes a snapshot. */
import {
  absolute,
  bytesOf,
  converse,
  read,
  sleep,
  textOf,
  type Conversation,
  type Files,
  type Kind,
  type Recipe,
  type Storage,
} from 'backtab/server';
import { assets } from '../shared/assets.ts';
import { warn, warnOfDockerVariables, type DockerVariables } from '../shared/warnings.ts';
import { argumentsOf, valueOf, withIncluded, type Directive } from './directives.ts';
import { encodeCommand } from './resp.ts';
import type { RedisOptions, RedisValue } from './server.ts';

/** Where Debian and the Docker images have the data, and so where users mount a disk for it. */
const USUAL_DIRECTORY = /^(\/data|\/var\/lib\/(redis|valkey))$/;

/** Redis or Valkey, for `defineServer`. */
export function redisKind(title: string): Kind<RedisOptions> {
  return {
    assets,
    options: {
      password: read.optional(read.string),
      config: read.optional(
        read.dictionary((value) =>
          (Array.isArray(value.raw) ? read.list(read.scalar) : read.scalar)(value),
        ),
      ),
    },
    recipe: (options, storage, origin) => recipeOf(title, options, storage, origin !== undefined),
  };
}

/** @param hasRun - Whether the root disk is that of an earlier run. */
async function recipeOf(
  title: string,
  options: RedisOptions,
  storage: Storage,
  hasRun: boolean,
): Promise<Recipe> {
  const { password, port = Number(valueOf('port', directivesOf(options.config)) ?? 6379) } =
    options;
  const chosen = { ...options.config, ...(password !== undefined && { requirepass: password }) };
  const directives = await withIncluded(
    [...directivesOf(chosen), ...argumentsOf(options.args)],
    storage,
  );
  const config = {
    ...(await persistenceOf(title, storage, directives)),
    ...chosen,
    port,
  };
  const all = [...directivesOf(config), ...directives];
  const dataDirectory = absolute(valueOf('dir', all) ?? '/');
  if (options.from !== undefined && !hasRun && !(await hasData(storage, dataDirectory, all)))
    storage.noteMissingData(dataDirectory);
  const secret = valueOf('requirepass', directives) ?? '';
  warnOfDockerVariables(title, dockerVariablesOf(secret, port), options, storage);
  // Without files to load, Redis answers as soon as it listens.
  const { disk, mounts, files, from } = options;
  const mayHaveData = hasRun || (disk ?? mounts ?? files ?? from) !== undefined;
  const probe = async (redis: Conversation): Promise<boolean> => {
    if (password && (await ask(redis, 'PING')).startsWith('+PONG')) {
      throw new Error(
        `${title} admits clients without the password, because its ACL overrides it; give the user "default" that password there`,
      );
    }
    if (secret !== '') await ask(redis, 'AUTH', secret);
    return !(await ask(redis, 'PING')).startsWith('-LOADING');
  };
  const save = async (redis: Conversation): Promise<void> => {
    if (secret !== '') await ask(redis, 'AUTH', secret);
    let answer;
    while ((answer = await ask(redis, 'SAVE')).includes('in progress')) await sleep(10);
    if (answer !== '+OK')
      throw new Error(`${title} cannot take a snapshot; it answered SAVE with "${answer}"`);
  };
  const countWrites = async (redis: Conversation): Promise<number[]> => {
    if (secret !== '') await ask(redis, 'AUTH', secret);
    const length = Number((await ask(redis, 'INFO', 'persistence')).slice(1));
    const report = textOf(await redis.receive(length));
    return [Number(/changes_since_last_save:(\d+)/.exec(report)?.[1])];
  };
  const isRestored = storage.isRestored && storage.isOnRootDisk(dataDirectory);
  return {
    title,
    args: Object.entries(config).flatMap(([name, value]) => [`--${name}`, ...wordsOf(value)]),
    files: isRestored ? await restoredFiles(storage, dataDirectory, all) : {},
    port,
    shutdown: 'SIGTERM',
    dataDirectory,
    // Other file names do not suffice: temporary files are named by process ID, which is the same in each node.
    dataFiles: writesFiles(all, storage) ? undefined : [],
    url: (authority) => `redis://${secret && `:${encodeURIComponent(secret)}@`}${authority}`,
    clientEnv: ({ url }) => ({ REDIS_URL: url }),
    probe: mayHaveData || password ? (connection) => converse(connection, probe) : undefined,
    fullDisk: {
      output: /Short write while writing to the AOF/,
      // A server that cannot save its data ignores the signal.
      hangs: (line, isShuttingDown) => isShuttingDown && /errors trying to shut down/i.test(line),
    },
    isPassive: true,
    changes: { count: async ({ connect }) => await converse(await connect(), countWrites) },
    async save({ connect }) {
      await converse(await connect(), save);
      return {};
    },
  };
}

function dockerVariablesOf(password: string, port: number): DockerVariables {
  return [
    [/^(REDIS|VALKEY)_PASSWORD$/, 'password', password],
    [/^(REDIS|VALKEY)_PORT_NUMBER$/, 'port', port],
    [/^(REDIS|VALKEY)_(ARGS|EXTRA_FLAGS)$/, 'config or args'],
    [/^(REDIS|VALKEY)_(AOF_ENABLED|RDB_POLICY|DISABLE_COMMANDS|ACLFILE)$/, 'config'],
    [/^(REDIS|VALKEY)_(REPLICATION_MODE|(MASTER|PRIMARY)_(HOST|PASSWORD))$/, 'config'],
  ];
}

/** Whether the directory has a file that the server would load. */
async function hasData(
  storage: Storage,
  directory: string,
  directives: readonly Directive[],
): Promise<boolean> {
  const setting = (name: string): string | undefined => valueOf(name, directives);
  const log = setting('appendfilename') ?? 'appendonly.aof';
  const names =
    setting('appendonly')?.toLowerCase() === 'yes'
      ? [log, `${setting('appenddirname') ?? 'appendonlydir'}/${log}.manifest`]
      : [setting('dbfilename') ?? 'dump.rdb'];
  return (await Promise.all(names.map((name) => storage.exists(`${directory}/${name}`)))).includes(
    true,
  );
}

/** Whether the server may write to its directory without a command such as SAVE. */
function writesFiles(directives: readonly Directive[], storage: Storage): boolean {
  const isOn = (name: string): boolean => !/^no$/i.test(valueOf(name, directives) ?? 'no');
  return (
    valueOf('save', directives) !== '' ||
    ['appendonly', 'cluster-enabled', 'replicaof', 'slaveof', 'shutdown-on-sigterm'].some(isOn) ||
    includesArchive(directives, storage)
  );
}

/** Whether there are more directives in an archive, which the launcher cannot read. */
function includesArchive(directives: readonly Directive[], storage: Storage): boolean {
  return directives.some(([name, path]) => /^include$/i.test(name) && storage.isInArchive(path));
}

/**
 * The data of a snapshot is its RDB file. A server with an append-only file would ignore that, and load
 * an older state or nothing, so the RDB file becomes the base of a new append-only file.
 */
async function restoredFiles(
  storage: Storage,
  directory: string,
  directives: readonly Directive[],
): Promise<Files> {
  const setting = (name: string): string | undefined => valueOf(name, directives);
  const dump = absolute(`${directory}/${setting('dbfilename') ?? 'dump.rdb'}`);
  if (!(await storage.exists(dump)))
    throw new Error(
      `the snapshot has no file ${dump}; keep the "dir" and "dbfilename" of its server`,
    );
  if (setting('appendonly')?.toLowerCase() !== 'yes') return {};
  const name = setting('appendfilename') ?? 'appendonly.aof';
  const path = absolute(`${directory}/${setting('appenddirname') ?? 'appendonlydir'}/${name}`);
  return {
    [`${path}.1.base.rdb`]: (await storage.read(dump)) ?? '',
    // Redis appends to a file of this name, and its next start would repeat the commands of an old one.
    [`${path}.1.incr.aof`]: '',
    [`${path}.manifest`]: `file ${JSON.stringify(`${name}.1.base.rdb`)} seq 1 type b\n`,
  };
}

function directivesOf(config: RedisOptions['config'] = {}): Directive[] {
  return Object.entries(config).map(([name, value]) => [name, wordsOf(value).join(' ')]);
}

/** Prepares the data directory, and returns the default directives for it, given the user's. */
async function persistenceOf(
  title: string,
  storage: Storage,
  directives: readonly Directive[],
): Promise<Record<string, RedisValue>> {
  const setting = (name: string): string | undefined => valueOf(name, directives);
  const chosen = setting('dir');
  const dir = chosen ?? storage.defaultDirectory(USUAL_DIRECTORY);
  if (dir === undefined || !storage.isPersistent(dir)) return { save: '' };
  const defaults = { ...(chosen === undefined && { dir }), appendfsync: 'always' };
  // Save points on a mount are a choice of snapshots, and a file in an archive may make that choice.
  const mayWantSnapshots = Boolean(setting('save')) || includesArchive(directives, storage);
  const appends =
    setting('appendonly') ?? (mayWantSnapshots && !storage.isPersistent('/') ? 'no' : 'yes');
  // Redis's own save points remain, since it saves at shutdown only if it has some.
  if (appends.toLowerCase() === 'no') return defaults;

  // With an append-only file, Redis ignores a snapshot and starts empty. It does load a snapshot that has
  // the name of the append-only file of Redis 6, and moves that into its directory of such files.
  const name = setting('appendfilename') ?? 'appendonly.aof';
  const log = `${dir}/${name}`;
  const manifest = `${dir}/${setting('appenddirname') ?? 'appendonlydir'}/${name}.manifest`;
  if (!storage.isRestored && !(await storage.exists(manifest)) && !(await storage.exists(log))) {
    const dump = setting('dbfilename') ?? 'dump.rdb';
    const snapshot =
      storage.given(`${chosen ?? ''}/${dump}`) ?? (await storage.read(`${dir}/${dump}`));
    if (snapshot !== undefined) {
      const bytes = new Uint8Array(bytesOf(snapshot));
      // Under its new name, any other file counts as a list of commands, which may be empty.
      if (!/^(REDIS|VALKEY)/.test(String.fromCharCode(...bytes.subarray(0, 6)))) {
        const remedy = 'replace it with a file that SAVE has written, and start with a new disk';
        warn(storage, `${dump} is not an RDB file, so ${title} may lack its data; ${remedy}`);
      }
      await storage.lock(dir);
      await storage.onDisk(log, (disk, path) => disk.write(path, bytes));
    }
  }
  return { ...defaults, save: '', appendonly: true };
}

/** Sends a command, and resolves to the first line of the answer. */
async function ask(redis: Conversation, ...words: string[]): Promise<string> {
  await redis.send(encodeCommand(words));
  return await redis.receiveLine();
}

function wordsOf(value: RedisValue): string[] {
  return typeof value === 'boolean' ? [value ? 'yes' : 'no'] : [value].flat().map(String);
}
