/** Finds the places where an option file of MariaDB's and MySQL's clients chooses a server. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { home } from './home.ts';
import { orNone } from './or-none.ts';

/** A group of a file that chooses a server. */
export interface Redirection {
  readonly file: string;
  readonly group: string;
}

/** `socket` is not among them, because it has no effect on TCP. */
const ADDRESS_OPTIONS = ['host', 'port', 'protocol', 'dns-srv-name'];

const MODIFIERS = /^((loose|skip|enable|disable|maximum|autoset)-)+/;
const SERVER_GROUP = /^(mysqld(?!ump)|mariadbd|server|mariadb(-[\d.]+)?$)/;

/** The clients follow includes no further. */
const MAX_DEPTH = 10;

/** Searches a file and those that it includes. */
export function* redirectionsIn(file: string, depth = 0): Generator<Redirection> {
  if (depth > MAX_DEPTH) return;
  let group = 'client';
  for (const line of orNone(() => readFileSync(file, 'utf8').split('\n'))) {
    for (const included of includedBy(line.trim())) yield* redirectionsIn(included, depth + 1);
    const text = line.trim().toLowerCase();
    group = /^\[(.*?)\s*\]/.exec(text)?.[1] ?? group;
    if (setsAddress(text) && !SERVER_GROUP.test(group)) yield { file, group };
  }
}

function includedBy(line: string): string[] {
  const [, directive, argument] = /^[!?]\s*(include|includedir)\s+(.+)/.exec(line) ?? [];
  if (argument === undefined) return [];
  const path = argument.replace(/^~[^/]*/, home);
  if (directive === 'include') return [path];
  const names = orNone(() => readdirSync(path)).filter((name) => name.endsWith('.cnf'));
  return names.map((name) => join(path, name));
}

function setsAddress(line: string): boolean {
  if (/^protocol\s*=\s*tcp$/.test(line)) return false;
  const [name] = /^[\w-]+/.exec(line.replaceAll('_', '-').replace(MODIFIERS, '')) ?? [];
  // A name may be abbreviated.
  return name !== undefined && ADDRESS_OPTIONS.some((option) => option.startsWith(name));
}
