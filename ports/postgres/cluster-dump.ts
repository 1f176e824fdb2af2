/** Adapts the output of pg_dumpall, which expects that its errors are ignored, to a server that is set up. */
import { textOf } from 'backtab/server';
import { editLines } from '../shared/lines.ts';
import { identifier, type Login } from './protocol.ts';
import { ADMIN } from './setup.ts';

const NAME = String.raw`("(?:""|[^"])+"|[^\s";]+)`;
const ROLE = new RegExp(
  `^(?:CREATE ROLE|DROP ROLE(?: IF EXISTS)?|ALTER ROLE) ${NAME}(?:;$| WITH (\\w+))`,
);
const GRANTOR = new RegExp(`(?<=^GRANT .*) GRANTED BY ${NAME}(?=;$)`);
const DATABASE = new RegExp(
  `^(?:CREATE|DROP) DATABASE (?:IF EXISTS )?${NAME}(?:;$| WITH TEMPLATE)`,
);
const TABLESPACE = /^(CREATE TABLESPACE .* LOCATION )E?'.*'(?=;$)/;

/** Returns any other script as it is. */
export function adaptClusterDump(script: Uint8Array, { user, database }: Login): Uint8Array {
  if (!/^-- PostgreSQL database cluster dump$/m.test(textOf(script.subarray(0, 200))))
    return script;
  const spellings = (...names: string[]): string[] =>
    names.flatMap((name) => [name, identifier(name)]);
  const [ownRoles, ownDatabases] = [spellings(ADMIN.user, user), spellings(database)];
  const superusers = new Set<string>();
  let isGlobal = true;
  return editLines(script, (line) => {
    if (line.startsWith('\\connect ')) isGlobal = false;
    // The dump of the database postgres drops it only to create it again, from another one.
    const named = DATABASE.exec(line)?.[1] ?? '';
    if (ownDatabases.includes(named) && database !== ADMIN.database) return '';
    if (!isGlobal) return line;
    const [, role = '', attribute] = ROLE.exec(line) ?? [];
    if (attribute === 'SUPERUSER') superusers.add(role);
    // These keep the rights and the password that the options have given them.
    if (ownRoles.includes(role)) return '';
    // Only the first superuser of a cluster can be a grantor without a membership, and here that is another.
    if (superusers.has(GRANTOR.exec(line)?.[1] ?? '')) return line.replace(GRANTOR, '');
    // The directory is on another machine.
    return line.replace(TABLESPACE, "SET allow_in_place_tablespaces = on; $1''");
  });
}
