/** The SQL that every side runs. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inScratch } from '../support/build.ts';
import type { Journal } from './sides.ts';

/** What is measured: much in few transactions, or little in each of many. */
export type ScriptName = 'speedtest1' | 'inserts';

/** SQL for a new database. */
export interface Script {
  readonly name: ScriptName;
  /** Comes first and is not timed. */
  readonly preparation: string;
  readonly sql: string;
  /** What the time is divided by. */
  readonly count: number;
  /** Short ones run several times in each round. */
  readonly repeats: number;
}

const inserts = 100;

/** The builds have other defaults. These are the largest sizes, which are those of sqlite-wasm. */
const common =
  'PRAGMA page_size = 8192; PRAGMA cache_size = -16384; ' +
  'PRAGMA temp_store = memory; PRAGMA synchronous = full;';

/** The pragmas that give every side the same memory and durability. */
export const settings: Readonly<Record<Journal, string>> = {
  delete: `${common} PRAGMA journal_mode = delete;`,
  wal: `${common} PRAGMA locking_mode = exclusive; PRAGMA journal_mode = wal;`,
};

/**
 * Makes the scripts.
 *
 * @param speedtest1 - the native program of that name, which writes down its SQL
 * @param size - of speedtest1's work, relative to its own default of 100
 */
export function makeScripts(speedtest1: string, size: number): readonly Script[] {
  const insert = (id: number): string =>
    `INSERT INTO log VALUES (${id}, 'what happened at the moment ${id}');`;
  const rows = Array.from({ length: 2 * inserts }, (_, id) => insert(id));
  return [
    { name: 'speedtest1', preparation: '', sql: recordSql(speedtest1, size), count: 1, repeats: 1 },
    {
      name: 'inserts',
      // As many inserts before, so that the engine has compiled what they run.
      preparation: [
        'CREATE TABLE log(id INTEGER PRIMARY KEY, message TEXT); BEGIN;',
        ...rows.slice(0, inserts),
        'COMMIT;',
      ].join('\n'),
      sql: rows.slice(inserts).join('\n'),
      count: inserts,
      repeats: 3,
    },
  ];
}

function recordSql(speedtest1: string, size: number): string {
  return inScratch(tmpdir(), (directory) => {
    const file = join(directory, 'sql');
    const options = ['--size', String(size), '--script', file];
    execFileSync(speedtest1, [...options, join(directory, 'test.db')]);
    return readFileSync(file, 'utf8');
  });
}
