/** PostgreSQL under power losses, with its default settings and with two that its manual warns of. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { SimConnection, SimulationOptions, World } from '../../../shim/src/sim/index.ts';
import { filesAfter, gallery, root, withServer, type Scenario } from './scenario.ts';

const ACCOUNTS = 600;
const POWER_LOSSES = 10;
const SERVER = '/usr/bin/postgres';

/** The usual time of a recovery, in milliseconds. Each attempt to connect before that costs a process. */
const RECOVERY_MS = 2000;

/** The SQLSTATE of a server that is still recovering. */
const CANNOT_CONNECT_NOW = '57P03';

/** Small buffers make it write data pages all the time. Nothing here concerns durability. */
const SETTINGS = `listen_addresses = '*'
shared_buffers = 512kB
max_connections = 5
max_wal_senders = 0
max_worker_processes = 0
max_logical_replication_workers = 0
autovacuum = off
unix_socket_directories = ''
log_checkpoints = off
`;

/** Without the templates, each recovery syncs a third as many files. */
const SCHEMA = `create extension amcheck
create table accounts (id int primary key, balance int not null)
create index on accounts (balance)
insert into accounts select generate_series(1, ${ACCOUNTS}), 0
create table transfers (number int primary key)
update pg_database set datistemplate = false
drop database template0
drop database template1
`;

const SETUP = `set -e
initdb --username=postgres --auth=trust --no-locale --no-sync --wal-segsize=1
echo 'host all all all trust' >>/data/pg_hba.conf
echo "${SETTINGS}" >>/data/postgresql.conf
postgres --single -c exit_on_error=on postgres </schema.sql
busybox tar -cf /data.tar -C / data`;

/** Returns a row for each problem. */
const CHECK = `
  select msg from unnest('{accounts,transfers}'::regclass[]) as t, verify_heapam(t);
  select bt_index_parent_check(indexrelid, true) from pg_index
    where indrelid in ('accounts'::regclass, 'transfers'::regclass);
  select count(*) || ' accounts have ' || sum(balance) from accounts
    having (count(*), sum(balance)) != (${ACCOUNTS}, 0)`;

const env = { PATH: '/usr/bin:/bin', PGDATA: '/data', TZ: 'UTC' };
const unpack = { '/usr': gallery('postgresql/data.tar') };

/** The path of an archive with a data directory. initdb takes seconds, so it is kept for each build. */
async function dataArchive(server: Uint8Array): Promise<string> {
  const key = createHash('sha256')
    .update(SETUP + SCHEMA)
    .update(server)
    .digest('hex');
  const path = join(root, `build/sim-proof/postgres-${key.slice(0, 16)}.tar`);
  if (existsSync(path)) return path;
  const program = readFileSync(gallery('bin/sh'));
  const files = {
    ...{ [SERVER]: server, '/schema.sql': SCHEMA },
    ...{ '/bin/sh': program, '/bin/busybox': readFileSync(gallery('bin/busybox')) },
  };
  const setup = { program, argv0: 'sh', args: ['-c', SETUP], env, unpack, files };
  const left = await filesAfter(setup, ['/data.tar']);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, left['/data.tar'] ?? '');
  renameSync(`${path}.new`, path);
  return path;
}

/** Sends a message, and resolves to the first column of the rows; undefined during recovery. */
async function request(
  connection: SimConnection,
  type: string,
  body: string,
): Promise<string[] | undefined> {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(4 + body.length);
  await connection.write(Buffer.concat([Buffer.from(type), length, Buffer.from(body)]));
  const rows: string[] = [];
  for (;;) {
    const head = Buffer.from(await connection.read(5));
    const message = Buffer.from(await connection.read(head.readUInt32BE(1) - 4));
    const kind = head.toString('latin1', 0, 1);
    if (kind === 'Z') return rows;
    if (kind === 'D') rows.push(message.toString('utf8', 6));
    if (kind !== 'E') continue;
    const fields = new Map(
      message
        .toString()
        .split('\0')
        .map((field) => [field[0], field.slice(1)]),
    );
    if (fields.get('C') === CANNOT_CONNECT_NOW) return undefined;
    throw new Error(`the database is corrupt: ${fields.get('M')} (${fields.get('C')})`);
  }
}

/**
 * Cuts the power during queries and during recovery. The fault `power` would also do it while the server
 * creates its lock file, and an administrator has to remove an empty one.
 */
class Outages {
  count = 0;
  readonly #world: World;
  #isPlanned = false;

  constructor(world: World) {
    this.#world = world;
    world.onOutput((line) => {
      if (line.includes('redo starts at') && world.random() < 0.15) this.planWithin(10);
    });
  }

  planWithin(ms: number): void {
    const world = this.#world;
    if (this.#isPlanned || this.count === POWER_LOSSES) return;
    this.#isPlanned = true;
    void world.sleep(ms * world.random()).then(() => {
      this.#isPlanned = false;
      this.count++;
      return world.sleep(50).then(world.faults.powerOff('postgres'));
    });
  }
}

/** Moves money between accounts, and checks everything after each restart. */
function transfer(world: World): Promise<void> {
  const outages = new Outages(world);
  let committed = 0;
  const account = (): number => 1 + Math.floor(world.random() * ACCOUNTS);
  const session = async (connection: SimConnection): Promise<boolean> => {
    const query = async (sql: string): Promise<string[]> =>
      (await request(connection, 'Q', `${sql}\0`)) ?? [];
    const isLast = outages.count === POWER_LOSSES;
    if ((await request(connection, '', '\0\x03\0\0user\0postgres\0\0')) === undefined) return false;
    const problems = (await query(CHECK)).filter(Boolean);
    if (problems.length > 0) throw new Error(`the database is corrupt: ${problems[0]}`);
    const found = Number(await query('select count(*) from transfers'));
    if (found < committed) throw new Error(`commits are lost: ${found} of ${committed} are left`);
    for (committed = found; outages.count < POWER_LOSSES; committed++) {
      if (world.random() < 0.25) outages.planWithin(4);
      if (world.random() < 0.2) await query('checkpoint');
      await query(`update accounts set balance = balance - ${committed + 1} where id = ${account()};
        update accounts set balance = balance + ${committed + 1} where id = ${account()};
        insert into transfers values (${committed + 1})`);
    }
    return isLast;
  };
  return withServer(world, ['postgres', 5432], session, RECOVERY_MS);
}

async function postgres(...args: string[]): Promise<SimulationOptions> {
  const program = readFileSync(gallery('postgresql/postgres'));
  const disk = {
    unpack: { ...unpack, '/': await dataArchive(program) },
    files: { [SERVER]: program },
  };
  return {
    nodes: [{ name: 'postgres', program, argv0: SERVER, args, env, ...disk }],
    faults: [],
    workload: transfer,
  };
}

const ports = ['postgres'];
const finds = /the database is corrupt|PANIC/;

export const postgresScenarios: Scenario[] = [
  { name: 'postgres', ports, seeds: 100, options: () => postgres() },
  {
    name: 'postgres-no-full-page-writes',
    ...{ ports, seeds: 30, finds },
    options: () => postgres('--full_page_writes=off'),
  },
  {
    name: 'postgres-no-fsync',
    ports,
    seeds: 30,
    finds: /commits are lost/,
    options: () => postgres('--fsync=off'),
  },
];
