/** How MariaDB starts, and how its files become a snapshot. */
import {
  defineServer,
  read,
  type FrozenDisk,
  type Launcher,
  type Reader,
  type Running,
  type Saved,
  type Storage,
} from 'backtab/server';
import { assets } from '../shared/assets.ts';
import { followInit } from '../shared/init-record.ts';
import { readScheme } from '../shared/scheme.ts';
import { readInit } from '../shared/scripts.ts';
import { CLOCK } from './clock.ts';
import { warnOfDockerVariables } from '../shared/warnings.ts';
import { checkVersion, DATA, dataDirectoryOf, hasData, USUAL_DIRECTORY } from './directories.ts';
import { load } from './init.ts';
import { dockerVariablesOf, environmentOf, loginOf, setUpScriptOf, urlOf } from './login.ts';
import { inSession, MariaDBError, type Login } from './protocol.ts';
import type { MariaDBOptions } from './server.ts';
import { argumentsOf, isOn, settingOf } from './settings.ts';
import { missingZonesOf, zoneImagesOf } from './time-zones.ts';

const SET_UP_FILE = '/tmp/set-up.sql';

/** The start of that file, which makes it independent of the user's settings. */
const SET_UP_SESSION = `SET NAMES utf8mb4, sql_log_bin = 0, sql_mode = '', tx_read_only = 0, autocommit = 1,
  sql_big_selects = 1, max_statement_time = 0;
`;

/** The package's configuration file, which `files` can replace, and the one that the server reads next. */
const [OWN_CONFIG, USER_CONFIG] = ['/etc/my.cnf', '/etc/mysql/my.cnf'];

/** These files stay in memory, whatever a configuration file from another machine says. */
const TEMPORARY_FILES = {
  socket: '/tmp/mysql.sock',
  pid_file: '/tmp/mysql.pid',
  // A crash while the server creates it would make each later start fail. It records only commits in two
  // transactional engines, and there is one.
  log_tc: '/tmp/tc.log',
};

/** Aria, MyISAM and the binary log repeat a write for ever, and keep their locks meanwhile. */
const WAITS_FOR_SPACE = /^[\d :-]+\[\w+\] \S+ Disk is full writing .* Waiting for someone to free/;

/** InnoDB repeats the write of a page for ever too. The numbers are ENOSPC and EDQUOT. */
const PAGE_NOT_WRITTEN = /^[\d :-]+\[Note\] InnoDB: IO Error: (28|122) during write/;

/** The server keeps names in a character set without emoji, and drops or refuses a final space. */
const name = (longest: number): Reader<string> =>
  read.stringOf(
    `a name of 1 to ${longest} characters, without control characters, emoji or a final space`,
    (text) => text.length <= longest && /^[ -~\xa0-\ud7ff\ue000-\uffff]+(?<! )$/.test(text),
  );

/** A database is a directory, in whose name each other character than a letter or digit takes up to 5 bytes. */
const fitsDirectory = read.stringOf(
  'a name with fewer special characters, and without the prefix #mysql50#',
  (text) => text.replaceAll(/\W/g, '@0000').length <= 255 && !text.startsWith('#mysql50#'),
);

/** The functions of MariaDB. */
export const mariadb: Launcher<MariaDBOptions> = defineServer<MariaDBOptions>({
  assets,
  options: {
    database: read.optional((value) => name(64)(value) && fitsDirectory(value)),
    scheme: readScheme('mysql+pymysql'),
    user: read.optional(name(128)),
    password: read.optional((value) => {
      // The message must not quote it.
      if (typeof value.raw !== 'string' || !/^[^\0]+$/.test(value.raw) || !value.raw.isWellFormed())
        throw value.error('expected a string that is not empty, without NUL');
    }),
    init: read.optional(readInit),
    skipUnnumbered: read.optional(read.boolean),
    settings: read.optional(read.dictionary(read.scalar)),
  },
  seeds: ['init', 'skipUnnumbered'],
  setUpKeys: ['init'],
  imagesOf: ({ env }) =>
    env?.['TZ'] === undefined ? [] : [assets.resources['zoneinfo.img'] ?? []].flat(),

  check(options) {
    if (options.from !== undefined && options.init !== undefined)
      throw new TypeError('the options from and init both supply the data; give only one of them');
    if (settingOf(options, 'init_file') !== undefined)
      throw new TypeError("the package needs MariaDB's init_file itself; use the option init");
    if (isOn(options, 'skip_networking'))
      throw new TypeError('clients connect over TCP; remove the setting skip_networking');
  },

  async recipe(options, storage, origin) {
    const { init, port = Number(settingOf(options, 'port') ?? 3306) } = options;
    const login = loginOf(options);
    warnOfDockerVariables('MariaDB', dockerVariablesOf(login), options, storage);
    const directory = await dataDirectoryOf(settingOf(options, 'datadir'), storage);
    const hadData = await hasData(directory, storage);
    if (hadData) await checkVersion(directory, storage);
    const isNew = !hadData && (await create(directory, options, storage));
    const record = await followInit('MariaDB', options, storage, directory, !hadData);
    const isSetUp = origin && JSON.stringify(login) === JSON.stringify(loginOf(origin));
    const script =
      (isSetUp ? '' : await setUpScriptOf(login, origin?.password !== undefined)) +
      (isNew ? '' : await missingZonesOf(directory, storage));
    const sets = (setting: string): boolean => settingOf(options, setting) !== undefined;
    const hasConfig =
      storage.given(OWN_CONFIG) !== undefined || (await storage.exists(USER_CONFIG));
    const mayMisbind = hasConfig || sets('bind_address');
    const mounted = storage.isRestored ? storage.defaultDirectory(USUAL_DIRECTORY) : undefined;
    return {
      title: 'MariaDB',
      args: [
        ...argumentsOf(TEMPORARY_FILES),
        ...argumentsOf(options.settings),
        ...argumentsOf({
          port,
          datadir: directory,
          ...(script !== '' && { init_file: SET_UP_FILE }),
        }),
      ],
      files: { ...record, ...(script !== '' && { [SET_UP_FILE]: SET_UP_SESSION + script }) },
      images: await zoneImagesOf(options, storage),
      port,
      shutdown: 'SIGTERM',
      clock: CLOCK,
      dataDirectory: mounted ?? directory,
      url: (authority) => urlOf(login, authority, options.scheme),
      clientEnv: ({ host, port: published, url }) => ({
        DATABASE_URL: url,
        ...environmentOf(login, host, published),
      }),
      mayMisbind,
      readyOutput: mayMisbind || sets('log_error') ? undefined : 'ready for connections',
      fullDisk: {
        output: PAGE_NOT_WRITTEN,
        hangs: (line) => WAITS_FOR_SPACE.test(line) || PAGE_NOT_WRITTEN.test(line),
        resumes: true,
      },
      // It listens early, and greets when it is ready. A refusal shows that too.
      probe: (connection) =>
        inSession(connection, login, () => Promise.resolve(true)).catch((error: unknown) => {
          if (error instanceof MariaDBError) return true;
          throw error;
        }),
      setUp:
        isNew && init !== undefined
          ? (running) => load(init, running, login, options.skipUnnumbered)
          : undefined,
      isSlowToWarm: true,
      // Events and replication change data without a client.
      isPassive: !hasConfig && !sets('event_scheduler') && !sets('server_id'),
      changes: { count: (running) => countWrites(running, login) },
      save: (running) => save(running, login),
    };
  },
});

/** Creates the data directory. Resolves to whether it has yet to get `init`. */
async function create(
  directory: string,
  options: MariaDBOptions,
  storage: Storage,
): Promise<boolean> {
  // A disk must not keep a directory that was loaded in part, since the next start would accept it.
  const loadsFirst = storage.isPersistent(directory) && options.init !== undefined;
  await storage.install(loadsFirst ? loaded(options) : preparedDisk(), DATA, directory);
  return !loadsFirst;
}

function preparedDisk(): URL {
  const { data } = assets.disks;
  if (data === undefined) throw new Error('the package has no prepared data directory');
  return data;
}

/** The disk of a server in memory that has got the options' `init`. */
async function loaded(options: MariaDBOptions): Promise<FrozenDisk> {
  const { user, password, database, init, files, env, timeoutMs, workerUrl, log } = options;
  const given = { user, password, database, init, files, env, timeoutMs, workerUrl, log };
  const args = [...argumentsOf(options.settings), ...(options.args ?? []), `--datadir=${DATA}`];
  return await mariadb.prepareDisk({
    ...given,
    skipUnnumbered: options.skipUnnumbered,
    port: options.port,
    signal: options.signal,
    args,
  });
}

const COUNT_WRITES = `SELECT SUM(variable_value) AS writes FROM information_schema.global_status
  WHERE variable_name RLIKE '^COM_(INSERT|UPDATE|DELETE|REPLACE|LOAD|TRUNCATE|CREATE|ALTER|DROP|RENAME|GRANT|REVOKE)'`;

async function countWrites(running: Running, login: Login): Promise<number[]> {
  const rows = await inSession(await running.connect(), login, (session) =>
    session.query(COUNT_WRITES),
  );
  return [Number(rows?.[0]?.['writes'])];
}

/** Tables that a crash can damage. The server's own log tables are in `mysql`. */
const FIND_UNSAFE = `SELECT 1 FROM information_schema.tables
  WHERE table_schema NOT IN ('information_schema', 'mysql')
  AND (engine IN ('MyISAM', 'CSV') OR engine = 'Aria' AND create_options NOT LIKE '%transactional=1%') LIMIT 1`;

/** Keeps the server and its connections running if it can. */
async function save(running: Running, login: Login): Promise<Saved> {
  try {
    return await inSession(await running.connect(), { ...login, database: '' }, async (session) => {
      if ((await session.query(FIND_UNSAFE))?.length !== 0) return 'restart';
      // With another innodb_flush_log_at_trx_commit, commits may be only in memory.
      await session.query('FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS');
      return 'recover';
    });
  } catch {
    // The user may have lost the right to do this.
    return 'restart';
  }
}
