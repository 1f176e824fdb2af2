/**
 * Remembers what Drizzle's table cannot say about an unfinished call: which migrations it was going to apply, and
 * which of their statements it has committed. The table for this exists only while it has rows.
 */
import type { Migration } from '../shared/client/drizzle-migrations.ts';
import type { Query } from './client-types.ts';

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export class Progress {
  readonly #query: Query;
  readonly #schema: string;
  readonly #table: string;
  readonly #statements = new Map<string, readonly string[]>();

  private constructor(query: Query, schema: string, table: string) {
    this.#query = query;
    this.#schema = quoted(schema);
    this.#table = `${this.#schema}.${quoted(table)}`;
  }

  /** @param historyTable - Each folder of migrations has its own. */
  static async read(query: Query, schema: string, historyTable = 'migrations'): Promise<Progress> {
    const progress = new Progress(query, schema, `__unfinished_${historyTable}`);
    const exists = 'SELECT WHERE pg_catalog.to_regclass($1) IS NOT NULL';
    if ((await query(exists, [progress.#table])).rowCount === 0) return progress;
    const { rows } = await query<{ name: string; statements: string[] }>(
      `TABLE ${progress.#table}`,
    );
    for (const { name, statements } of rows) progress.#statements.set(name, statements);
    return progress;
  }

  has({ name }: Migration): boolean {
    return this.#statements.has(name);
  }

  /** The statements that an earlier call has committed. */
  committedOf({ name }: Migration): readonly string[] {
    return this.#statements.get(name) ?? [];
  }

  /** Notes that a migration is due. Runs outside a transaction. */
  async add(migration: Migration): Promise<void> {
    if (this.has(migration)) return;
    await this.#query(`CREATE SCHEMA IF NOT EXISTS ${this.#schema};
      CREATE TABLE IF NOT EXISTS ${this.#table} (name text PRIMARY KEY, statements text[] NOT NULL)`);
    await this.#query(`INSERT INTO ${this.#table} VALUES ($1, '{}')`, [migration.name]);
    this.#statements.set(migration.name, []);
  }

  /** Notes statements of an added migration, at the end of a transaction. */
  async append({ name }: Migration, statements: readonly string[]): Promise<void> {
    // The migration may have taken another role.
    await this.#query('SET LOCAL ROLE NONE');
    const update = `UPDATE ${this.#table} SET statements = statements || $2::text[] WHERE name = $1`;
    await this.#query(update, [name, statements]);
  }

  /** Removes the rows of finished migrations. Other rows belong to a later release. */
  async forget(finished: readonly Migration[]): Promise<void> {
    const names = finished.filter((each) => this.has(each)).map(({ name }) => name);
    if (names.length === 0) return;
    if (names.length === this.#statements.size) await this.#query(`DROP TABLE ${this.#table}`);
    else await this.#query(`DELETE FROM ${this.#table} WHERE name = ANY ($1)`, [names]);
  }
}
