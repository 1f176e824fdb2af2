/** What all test suites of the benchmark have. */
import { mkdirSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installTools, ports } from '../../builder/gallery.ts';
import type { ServerProject } from '../../release/servers/packed.ts';
import { installPeers } from '../support/build.ts';
import { output } from '../support/report.ts';

export const TABLES = 20;

const SCHEMA = Array.from(
  { length: TABLES },
  (_, index) => `create table t${index}(id serial primary key, name text, n int);`,
).join('\n');

/** BACKTAB_SERVERS=postgres-17 chooses another package. */
export const PACKAGE = process.env['BACKTAB_SERVERS']?.match(/postgres\S*/)?.[0] ?? 'postgres-18';

/** Texts by their paths. */
export type Files = Readonly<Record<string, string>>;

/** A user's tests. */
export interface Suite {
  readonly files: Files;
  readonly command: readonly string[];
  /** What the command prints if all tests have passed. */
  readonly success: RegExp;
}

/** Installs the server's package, Vitest, pg and PGlite. Resolves to the directory of the first. */
export async function installIn(project: ServerProject): Promise<string> {
  await installTools([ports.recipes.get(PACKAGE)]);
  installPeers('databases');
  const peers = join(output, 'databases/node_modules');
  for (const each of readdirSync(peers))
    symlinkSync(join(peers, each), join(project.directory, 'node_modules', each));
  return await project.install(PACKAGE);
}

/** Writes files and `schema.sql` into a new folder of the project, and returns that. */
export function writeFolder({ directory }: ServerProject, files: Files): string {
  const folder = mkdtempSync(join(directory, 'suite-'));
  for (const [name, text] of Object.entries({ ...files, 'schema.sql': SCHEMA })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}
