/** SQLite, LevelDB and LMDB, in programs that print what they have committed. */
import type { SimulationOptions, World } from '../../../shim/src/sim/index.ts';
import { fixedCheckpoints } from './fixed-sqlite.ts';
import { filesAfter, gallery, type Scenario } from './scenario.ts';

const ENTRIES = 20;

/**
 * Follows a program that prints `found N` at its start, and the number of each entry that it commits.
 *
 * @param isDurable - whether a lost commit fails the run, and not only a corrupt database
 */
export function followLedger(
  world: World,
  commit: RegExp,
  count: number,
  isDurable: boolean,
): Promise<void> {
  let committed = 0;
  return new Promise((resolve) => {
    world.onOutput((line) => {
      const found = /^found (\d+)$/.exec(line)?.[1];
      if (isDurable && Number(found) < committed) {
        throw new Error(`committed entries are lost: ${found} of ${committed} are left`);
      }
      // What a program finds after a kill need not be durable.
      committed = Number(commit.exec(line)?.[1] ?? committed);
      if (Number(found ?? committed) >= count) resolve();
    });
  });
}

/** SQLite's own shell. Each transaction changes a table, an index and a counter. */
function sqlite(journal: string, synchronous: string, isDurable = true): SimulationOptions {
  const commit = `BEGIN; INSERT INTO entries VALUES (randomblob(900)); UPDATE counter SET n = n + 1;
    COMMIT; SELECT 'committed ' || n FROM counter;\n`;
  const script = `.output stderr
    PRAGMA synchronous = ${synchronous}; PRAGMA journal_mode = ${journal};
    PRAGMA wal_autocheckpoint = 15;
    BEGIN;
    CREATE TABLE IF NOT EXISTS entries (value UNIQUE);
    CREATE TABLE IF NOT EXISTS counter AS SELECT 0 AS n;
    COMMIT;
    SELECT 'corrupt: ' || integrity_check FROM pragma_integrity_check WHERE integrity_check != 'ok';
    SELECT 'corrupt: half a transaction' FROM counter WHERE n != (SELECT count(*) FROM entries);
    SELECT 'found ' || n FROM counter;
    ${commit.repeat(ENTRIES)}`;
  return {
    nodes: [
      {
        ...{ name: 'sqlite', program: gallery('sqlite3.wasm') },
        ...{ args: ['-bail', '/db', '.read /script.sql'], files: { '/script.sql': script } },
      },
    ],
    faults: ['kill', 'power'],
    workload(world) {
      world.onOutput((line) => world.always(!line.startsWith('corrupt'), line));
      return followLedger(world, /^committed (\d+)$/, ENTRIES, isDurable);
    },
  };
}

/** One thread commits while another runs checkpoints. It needs no crash. */
function checkpoints(isFixed: boolean): SimulationOptions {
  const port = gallery('sqlite/checkpoints.wasm');
  return {
    nodes: [{ program: isFixed ? fixedCheckpoints(port) : port, args: ['/db'] }],
    faults: ['threads'],
  };
}

/** Neither library syncs the directory when it creates a database, so the runs start with one. */
async function ledger(port: string, count: number, ...mode: string[]): Promise<SimulationOptions> {
  const program = gallery(`${port}/ledger.wasm`);
  const files = await filesAfter({ program, args: ['/db', '1', ...mode] }, ['/db']);
  return {
    nodes: [{ name: port, program, args: ['/db', String(count), ...mode], files }],
    faults: ['kill', 'power'],
    workload: (world) => followLedger(world, /^(\d+)$/, count, mode[0] !== 'unsynced'),
  };
}

/**
 * LevelDB names a new table in its manifest before it syncs the table's directory. On the strict disk
 * no setting is therefore safe, and a control needs ext4's rules.
 */
async function leveldb(mode: 'synced' | 'unsynced'): Promise<SimulationOptions> {
  return { ...(await ledger('leveldb', 150, mode)), fileSystem: 'ext4' };
}

const ports = ['sqlite'];
const corrupt = /corrupt|malformed|not a database/;

export const embeddedScenarios: Scenario[] = [
  {
    name: 'sqlite-synchronous-off',
    ...{ ports, seeds: 100, finds: corrupt, options: () => sqlite('delete', 'off', false) },
  },
  { name: 'sqlite-synchronous-extra', ports, seeds: 300, options: () => sqlite('delete', 'extra') },
  {
    name: 'sqlite-wal-normal',
    ...{ ports, seeds: 100, finds: /entries are lost/, options: () => sqlite('wal', 'normal') },
  },
  { name: 'sqlite-wal-full', ports, seeds: 300, options: () => sqlite('wal', 'full') },
  {
    name: 'sqlite-wal-reset',
    ...{ ports, seeds: 10_000, finds: /corrupt|malformed|rows are lost/ },
    options: () => checkpoints(false),
  },
  {
    name: 'sqlite-wal-reset-fixed',
    ...{ ports, seeds: 5000, options: () => checkpoints(true) },
  },
  { name: 'lmdb', ports: ['lmdb'], seeds: 500, options: () => ledger('lmdb', 55) },
  {
    name: 'leveldb-unsynced',
    ...{ ports: ['leveldb'], seeds: 100, finds: /is missing or damaged/ },
    options: () => leveldb('unsynced'),
  },
  { name: 'leveldb-synced', ports: ['leveldb'], seeds: 300, options: () => leveldb('synced') },
];
