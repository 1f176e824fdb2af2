/** Keeps the clients of PostgreSQL away from the user's own server. */
import { readdirSync, readFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { home } from './home.ts';
import { orNone } from './or-none.ts';

/** The variables to change, so that psql stays with `PGHOST` and `PGPORT`. */
export function postgresOverrides(warn: (message: string) => void): NodeJS.ProcessEnv {
  const file = startupFiles().find(connects);
  if (file === undefined) return {};
  warn(`${file} connects to another database, so psql will not use it`);
  return { PSQLRC: devNull };
}

/** psql prefers a file that has its version as a suffix. */
function startupFiles(): string[] {
  const path = (process.env['PSQLRC'] ?? '~/.psqlrc').replace(/^~(?=\/)/, home);
  return orNone(() => readdirSync(dirname(path)))
    .filter((name) => [name, name.replace(/-[\d.]+$/, '')].includes(basename(path)))
    .map((name) => join(dirname(path), name));
}

function connects(file: string): boolean {
  const lines = orNone(() => readFileSync(file, 'utf8').split('\n'));
  return lines.some((line) => /^(?!\s*--).*(?<!\\)\\c(onnect)?\s/.test(line));
}
