/**
 * Takes back the values that a failed transaction has drawn from sequences, since a later migration may refer to a
 * row by its number. Unlike in `init`, other sessions may draw values meanwhile.
 */
import type { Query } from './client-types.ts';

/** Each row is a query for a {@link Sequence}. The column of a sequence that cycles has old values everywhere. */
const READERS = `SELECT format('SELECT %L AS id, %L AS cached, %L AS beyond, last_value::text, is_called FROM %s',
    seqrelid::regclass, seqcache * abs(seqincrement::numeric),
    refobjid::regclass || ' WHERE ' || quote_ident(attname) || CASE WHEN seqincrement > 0 THEN ' >' ELSE ' <' END,
    seqrelid::regclass) AS sql
  FROM pg_catalog.pg_sequence JOIN pg_catalog.pg_class ON oid = seqrelid
  LEFT JOIN pg_catalog.pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND deptype IN ('a', 'i')
    AND NOT seqcycle
  LEFT JOIN pg_catalog.pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
  WHERE relpersistence <> 't'
    AND has_table_privilege(seqrelid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')`;

/** Finds a transaction that has written and committed since a snapshot. */
const FIND_WRITER = `SELECT FROM generate_series(pg_snapshot_xmin($1)::text::int8,
    pg_snapshot_xmax(pg_current_snapshot())::text::int8 - 1) n, CAST(n::text AS xid8) id
  WHERE NOT pg_visible_in_snapshot(id, $1) AND pg_xact_status(id) = 'committed' LIMIT 1`;

interface Sequence {
  readonly id: string;
  /** The range of the values that a session takes at once. */
  readonly cached: string;
  /** The table that owns it, and the beginning of a condition for the rows with later values. */
  readonly beyond: string | null;
  readonly last_value: string;
  readonly is_called: boolean;
}

/** Rewinds a sequence that this session has used last. Resolves to whether no row can have a value that it gives again. */
async function rewind(query: Query, sequence: Sequence, snapshot: unknown): Promise<boolean> {
  const { id, cached, beyond, last_value: value, is_called: isCalled } = sequence;
  // currval fails if the session has drawn no value, and does not show a setval(…, false).
  const isUsed = `SELECT FROM ${id} WHERE CASE WHEN is_called THEN abs(last_value::numeric - currval($1)) < $2
    ELSE last_value <> $3 OR $4 END`;
  if ((await query(isUsed, [id, cached, value, isCalled])).rowCount === 0) return false;
  // RESTART locks out the transactions that use the sequence, and lets a rollback undo setval.
  await query(`ALTER SEQUENCE ${id} RESTART`);
  await query('SELECT setval($1, $2, $3)', [id, value, isCalled]);
  if ((await query(FIND_WRITER, [snapshot])).rowCount === 0) return true;
  if (beyond === null) return false;
  return (
    (await query(`SELECT FROM ${beyond}${isCalled ? '' : '='} ${value} LIMIT 1`)).rowCount === 0
  );
}

/** Resolves to a function that rewinds the sequences to their current state. Both run outside a transaction. */
export async function saveSequences(query: Query): Promise<() => Promise<void>> {
  const snapshot = (await query('SELECT pg_current_snapshot()::text AS now')).rows[0]?.['now'];
  const readers = (await query<{ sql: string }>(READERS)).rows;
  const sequences: Sequence[] = [];
  for (const { sql } of readers) sequences.push(...(await query<Sequence>(sql)).rows);
  return async () => {
    // With a transaction for each, they would look like other writers.
    await query(`BEGIN ISOLATION LEVEL READ COMMITTED;
      SET LOCAL lock_timeout = 100; SET LOCAL row_security = off`);
    for (const sequence of sequences) {
      await query('SAVEPOINT rewind');
      // A sequence that cannot be rewound keeps its gap, as after any rollback.
      const isRewound = await rewind(query, sequence, snapshot).catch(() => false);
      await query(`${isRewound ? '' : 'ROLLBACK TO rewind; '}RELEASE rewind`);
    }
    await query('COMMIT');
  };
}
