/** How every major version of PostgreSQL starts, and how its files become a snapshot. */
import {
  bytesOf,
  defineServer,
  read,
  textOf,
  type FrozenDisk,
  type Launcher,
  type Running,
  type Saved,
  type Storage,
} from 'backtab/server';
import { assets } from '../shared/assets.ts';
import { followInit } from '../shared/init-record.ts';
import { readScheme } from '../shared/scheme.ts';
import { readInit } from '../shared/scripts.ts';
import { warnOfDockerVariables, type DockerVariables } from '../shared/warnings.ts';
import { changesOf } from './changes.ts';
import { targetOf } from './clients.ts';
import { CLOCK } from './clock.ts';
import { cronClock, cronSettings, preloadedBy } from './cron.ts';
import { FORMATS, timeZoneOf } from './defaults.ts';
import { DATA, dataDirectoryOf, directoryIn, USUAL_DIRECTORY } from './directories.ts';
import { fullDiskRules } from './full-disk.ts';
import { load } from './init.ts';
import { inSession, inUserSession, type Login } from './protocol.ts';
import type { PostgresOptions } from './server.ts';
import { ADMIN, HBA_FILE, hbaFileOf, setUp } from './setup.ts';
import { ClientUrl, lacksTls } from './url.ts';

/** The longest name, in bytes. PostgreSQL would truncate a longer one. */
const MAX_NAME = 63;

/** The SQLSTATE of a server that is starting. */
const CANNOT_CONNECT_NOW = '57P03';

const isText = (text: string): boolean => /^[^\0]+$/.test(text) && text.isWellFormed();

const name = read.stringOf(
  `a name of 1 to ${MAX_NAME} bytes`,
  (text) => isText(text) && bytesOf(text).length <= MAX_NAME,
);

/** The functions of PostgreSQL. */
export const postgres: Launcher<PostgresOptions> = defineServer<PostgresOptions>({
  assets,
  options: {
    database: read.optional(name),
    user: read.optional(name),
    password: read.optional((value) => {
      // The message must not quote it.
      if (typeof value.raw !== 'string' || !isText(value.raw))
        throw value.error('expected a string that is not empty, without NUL');
    }),
    scheme: readScheme('postgresql'),
    locale: read.optional(
      read.stringOf('a locale such as de_DE.UTF-8', (text) => /^[\w.@-]+$/.test(text)),
    ),
    init: read.optional(readInit),
    skipUnnumbered: read.optional(read.boolean),
    settings: read.optional(read.dictionary(read.scalar)),
  },
  seeds: ['init', 'skipUnnumbered'],
  setUpKeys: ['database', 'user', 'password', 'locale', 'init'],

  check({ from, init }) {
    if (from !== undefined && init !== undefined)
      throw new TypeError('the options from and init both supply the data; give only one of them');
  },

  async recipe(options, storage, origin) {
    const { locale, init, port = Number(options.settings?.['port'] ?? 5432) } = options;
    const login = loginOf(options);
    warnOfDockerVariables('PostgreSQL', dockerVariablesOf(login), options, storage);
    const directory = await dataDirectoryOf(options, storage);
    const sets = (setting: RegExp): boolean =>
      [...Object.keys(options.settings ?? {}), ...(options.args ?? [])].some((word) =>
        setting.test(word),
      );
    const hasFile = (file: string): boolean => storage.given(`${directory}/${file}`) !== undefined;
    const hasOwnRules = hasFile('pg_hba.conf') || sets(/hba[-_]file/i);
    const hasOurRules = login.password !== undefined && !hasOwnRules;
    const hasOwnConfiguration = hasFile('postgresql.conf');
    const hadData = await hasData(directory, storage);
    const isNew = !hadData && (await create(directory, options, storage, hasOwnRules));
    const record = await followInit('PostgreSQL', options, storage, directory, !hadData);
    const timeZone = isNew ? timeZoneOf(options.env?.['TZ']) : undefined;
    const wanted = { ...login, locale, timeZone, isNew, hasOurRules, hasOwnConfiguration };
    const isSetUp =
      timeZone === undefined &&
      JSON.stringify([login, locale]) === JSON.stringify([loginOf(origin ?? {}), origin?.locale]);
    const zones = timeZone !== undefined &&
      isSimulated(options, storage) && { timezone: timeZone, log_timezone: timeZone };
    const cron = cronSettings(
      [
        ...Object.entries(options.settings ?? {}).map((setting) => setting.join('=')),
        ...(options.args ?? []),
        textOf(storage.given(`${directory}/postgresql.conf`) ?? ''),
      ],
      login,
    );
    // Host directories lack `syncfs`, whose failure PostgreSQL only logs. It would replay a log that is not durable.
    const data =
      directoryIn(options.args ?? []) ?? options.settings?.['data_directory'] ?? directory;
    const lacksSyncfs = storage.hasHostDirectory && storage.isPersistent(String(data));
    const settings = {
      ...(lacksSyncfs && { recovery_init_sync_method: 'fsync' }),
      ...zones,
      ...cron,
      ...options.settings,
      port,
      ...(hasOurRules && { hba_file: HBA_FILE }),
    };
    const args = Object.entries(settings).flatMap(([key, value]) => ['-c', `${key}=${value}`]);
    const mounted = storage.isRestored ? storage.defaultDirectory(USUAL_DIRECTORY) : undefined;
    const clientUrl = new ClientUrl(login, options.scheme);
    return {
      title: 'PostgreSQL',
      args,
      env: { PGDATA: directory },
      files: { ...record, ...(hasOurRules && { [HBA_FILE]: hbaFileOf(isSetUp) }) },
      port,
      // The fast shutdown, which does not wait for clients.
      shutdown: 'SIGINT',
      dataDirectory: directoryIn([...args, ...(options.args ?? [])]) ?? mounted ?? directory,
      url: (authority) => clientUrl.at(authority),
      clientEnv: ({ host, port: published, url }) => ({
        DATABASE_URL: url,
        ...environmentOf(login, host, published),
      }),
      readyOutput: sets(/^(-c|--)?(logging.collector|log.destination|log.min.messages)/i)
        ? undefined
        : 'database system is ready to accept connections',
      fullDisk: fullDiskRules(),
      // The user's own pg_hba.conf may keep this client out of a server that is ready.
      probe: async (connection) =>
        (await inSession(connection, ADMIN))?.sqlState !== CANNOT_CONNECT_NOW,
      async setUp(running) {
        await clientUrl.adaptTo(running, () => lacksTls(options, storage, directory));
        if (!isSetUp) await setUp(running, wanted);
        if (!isNew || init === undefined) return;
        const env = environmentOf(login, running.node.ip, port);
        const target = { ...targetOf(postgres, options, env), signal: running.ended };
        await load(init, login, target, options.skipUnnumbered);
      },
      clock: cron ? cronClock(login) : CLOCK,
      isSlowToWarm: true,
      isPassive: cron === undefined,
      changes: changesOf(login),
      save: (running) => save(running, login),
    };
  },
});

function loginOf({
  user = ADMIN.user,
  password,
  database = ADMIN.database,
}: PostgresOptions): Login {
  return { user, password, database };
}

function dockerVariablesOf({ user, password, database }: Login): DockerVariables {
  return [
    [/^POSTGRES(QL)?_PASSWORD$/, 'password', password],
    [/^POSTGRES(QL)?_USER(NAME)?$/, 'user', user],
    [/^POSTGRES(QL)?_(DB|DATABASE)$/, 'database', database],
    [/^POSTGRES_HOST_AUTH_METHOD$/, 'password', password === undefined ? 'trust' : 'scram-sha-256'],
    [/^POSTGRES(QL)?_INITDB_ARGS$/, 'locale or settings'],
    [/^POSTGRES(QL)?_INITDB_WAL_?DIR$/, 'disk or mounts'],
  ];
}

function environmentOf(login: Login, host: string, port: number): Record<string, string> {
  const { user, password = '', database } = login;
  return {
    PGHOST: host,
    PGPORT: String(port),
    PGUSER: user,
    PGPASSWORD: password,
    PGDATABASE: database,
  };
}

/** @throws Error with the code `EINVAL` if the data is of another major version. */
async function hasData(directory: string, storage: Storage): Promise<boolean> {
  const major = assets.env['PG_MAJOR'];
  const found = await storage.read(`${directory}/PG_VERSION`);
  if (found === undefined) return false;
  const version = textOf(found).trim().slice(0, 20);
  if (version === major) return true;
  const message = `the data in ${directory} is of PostgreSQL ${version}, and @backtab/${assets.name} is PostgreSQL ${major}; open it with the package of its own version, or move it with pgDump() and the option init`;
  throw Object.assign(new Error(message), { code: 'EINVAL' });
}

/** Creates the data directory. Resolves to whether it has yet to get its locale, time zone and `init`. */
async function create(
  directory: string,
  options: PostgresOptions,
  storage: Storage,
  hasOwnRules: boolean,
): Promise<boolean> {
  // A disk must not keep a directory that was loaded in part, since the next start would accept it.
  // The user's own pg_hba.conf may keep the launcher out.
  const { init, locale, env } = options;
  const loadsFirst =
    !isSimulated(options, storage) &&
    (storage.isPersistent(directory) || (hasOwnRules && init === undefined)) &&
    (init ?? locale ?? timeZoneOf(env?.['TZ'])) !== undefined;
  await storage.install(loadsFirst ? loaded(options) : preparedDisk(), DATA, directory);
  return !loadsFirst;
}

/** Whether the node is for a simulation, which supplies the disk, and never runs `setUp`. */
function isSimulated({ disk, mounts }: PostgresOptions, storage: Storage): boolean {
  return (disk ?? mounts) === undefined && storage.isPersistent('/');
}

function preparedDisk(): URL {
  const { data } = assets.disks;
  if (data === undefined) throw new Error('the package has no prepared data directory');
  return data;
}

/** The disk of a server in memory that has got the options' locale, time zone and `init`. */
async function loaded(options: PostgresOptions): Promise<FrozenDisk> {
  const { user, database, locale, init, settings, files, timeoutMs, workerUrl, log } = options;
  const env = { TZ: options.env?.['TZ'] ?? '' };
  const given = { user, database, locale, env, timeoutMs, workerUrl, log, signal: options.signal };
  if (init !== undefined)
    return await postgres.prepareDisk({
      ...given,
      init,
      skipUnnumbered: options.skipUnnumbered,
      settings: { ...preloadedBy(options.args), ...settings },
      files,
      // pg_cron stores it with each job.
      port: options.port,
    });
  // Other settings may name files in mounts, which this server lacks.
  const formats = Object.entries(settings ?? {}).filter(([key]) =>
    FORMATS.includes(key.toLowerCase()),
  );
  return await postgres.prepareDisk({ ...given, settings: Object.fromEntries(formats) });
}

/** A checkpoint leaves out unlogged tables, and recovery empties them. */
const FIND_UNLOGGED = `SELECT 1 FROM pg_ls_dir('base') AS base, pg_ls_dir('base/' || base) AS file
  WHERE file LIKE '%init' AND file NOT LIKE 'pg%' UNION ALL SELECT 1 FROM pg_ls_dir('pg_tblspc') LIMIT 1`;

/** Keeps the server and its connections running if it can. */
async function save(running: Running, login: Login): Promise<Saved> {
  let saved: Saved = 'restart';
  await inUserSession(running.connect, login, async (query) => {
    if ((await query(FIND_UNLOGGED)).length > 0) return;
    await query('CHECKPOINT');
    saved = 'recover';
    // The user may have lost the right to do this.
  }).catch(() => undefined);
  return saved;
}
