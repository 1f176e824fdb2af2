/**
 * Takes back the values that a failed transaction has drawn for serial and identity columns, since a later
 * migration may refer to a row by its number. Unlike in `init`, other sessions may draw values meanwhile.
 */
import type { Query } from './client-types.ts';

/** Each row is a query for the arguments of `rewindOf`. */
const READERS = `SELECT format('SELECT %L AS id, %L AS owner, %L AS key, %L AS beyond, last_value::text, is_called FROM %s',
    seqrelid::regclass, refobjid::regclass, quote_ident(attname), CASE WHEN seqincrement > 0 THEN '>' ELSE '<' END,
    seqrelid::regclass) AS sql
  FROM pg_catalog.pg_sequence JOIN pg_catalog.pg_class ON oid = seqrelid
  JOIN pg_catalog.pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND deptype IN ('a', 'i')
  JOIN pg_catalog.pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
  WHERE relpersistence <> 't' AND seqcache = 1 AND NOT seqcycle
    AND has_table_privilege(seqrelid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')`;

interface Sequence {
  readonly id: string;
  readonly owner: string;
  readonly key: string;
  readonly beyond: string;
  readonly last_value: string;
  readonly is_called: boolean;
}

/** Rewinds a sequence if this session drew its last value, and no row has a value that it would give again. */
async function rewind(query: Query, sequence: Sequence): Promise<void> {
  const { id, owner, key, beyond, last_value: value, is_called: isCalled } = sequence;
  // This fails if the session has drawn no value.
  const drawn = await query(`SELECT FROM ${id} WHERE last_value = currval($1)`, [id]);
  if (drawn.rowCount === 0) return;
  // RESTART locks out the transactions that use the sequence, and lets a rollback undo setval.
  await query(`SET LOCAL lock_timeout = 100; SET LOCAL row_security = off;
    ALTER SEQUENCE ${id} RESTART`);
  await query('SELECT setval($1, $2, $3)', [id, value, isCalled]);
  const used = `SELECT FROM ${owner} WHERE ${key} ${beyond}${isCalled ? '' : '='} ${value} LIMIT 1`;
  if ((await query(used)).rowCount === 0) await query('COMMIT');
}

/** Resolves to a function that rewinds the sequences to their current state. Both run outside a transaction. */
export async function saveSequences(query: Query): Promise<() => Promise<void>> {
  const sequences: Sequence[] = [];
  for (const { sql } of (await query<{ sql: string }>(READERS)).rows)
    sequences.push(...(await query<Sequence>(sql)).rows);
  return async () => {
    for (const sequence of sequences) {
      await query('BEGIN ISOLATION LEVEL READ COMMITTED');
      // A sequence that cannot be rewound keeps its gap, as after any rollback.
      await rewind(query, sequence).catch(() => undefined);
      await query('ROLLBACK');
    }
  };
}
