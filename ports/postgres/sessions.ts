/**
 * Gives each script a session as good as new, without the cost of a new psql and a new backend with empty caches.
 * Scripts share one psql, which resets the session between them, unless one leaves something that no reset undoes.
 */
import { SEARCHED_BYTES } from '../shared/lines.ts';
import { literal } from './protocol.ts';
import type { Command } from './psql-commands.ts';
import type { Stage } from './staging.ts';

/** The commands that change nothing in psql that a later script could notice. */
const HARMLESS =
  /^(ir?|include(_relative)?|copy|q?echo|warn|if|elif|else|endif|g|gexec|q|quit|timing|d\w*\+?)$/;

/** What lasts as long as a backend, and what makes `commandsOf` unreliable. */
const LASTING =
  /\b(load\s+'|setseed\b|set\s+seed\b|dblink_connect|temp_buffers|alter\s+system\b|standard_conforming_strings\W+(to\W+)?(off|false))/i;

/** The names of custom settings, which a reset leaves as `''` where a new session has none. */
const CUSTOM_SETTING = /\b(?:(?:current_setting|set_config)\s*\(\s*'+|show\s+"?)(\w+(?:\.\w+)+)/gi;

/** The line that psql prints on standard error after each session. */
export const SEPARATOR = 'backtab: next session';

/** The variable that a command sets, unless psql may give it a meaning. */
function variableOf({ name, rest }: Command): string | undefined {
  return /^(un)?set$/.test(name) ? /^\s+(\w*[a-z]\w*)(?!\S)/.exec(rest)?.[1] : undefined;
}

function isUndone(command: Command): boolean {
  const { name, rest } = command;
  const stopsAtErrors = name === 'set' && /^\s+ON_ERROR_STOP\s+'?(on|1|true)'?\s*$/.test(rest);
  return stopsAtErrors || HARMLESS.test(name) || variableOf(command) !== undefined;
}

/** Whether a reset undoes all that the scripts do to their session. */
function isResettable({ commands, texts, files }: Stage): boolean {
  return (
    commands.every(isUndone) &&
    !texts.some((text) => LASTING.test(text)) &&
    [...files.values()].every(({ bytes }) => bytes.length <= SEARCHED_BYTES)
  );
}

/** Whether a stage can run in the same psql after others. */
export function canFollow(earlier: readonly Stage[], next: Stage): boolean {
  const last = earlier.at(-1);
  if (last === undefined) return true;
  const paths = [...next.files.keys(), ...next.problems.keys()].filter(
    (path) => !next.scripts.includes(path),
  );
  const agrees = ({ files, problems, step }: Stage, path: string): boolean => {
    const place = files.get(path)?.place;
    if (place === undefined) return !problems.has(path) || next.problems.has(path);
    const isComparable = place.isLocal || step.root === next.step.root;
    return isComparable && place.name === next.files.get(path)?.place.name;
  };
  return isResettable(last) && paths.every((path) => earlier.every((each) => agrees(each, path)));
}

/**
 * The scripts for psql to run before the first of these stages, and between any two. A query tells whether a
 * new session would begin differently, as after `ALTER DATABASE … SET`, and only then does psql reconnect.
 */
export function resetScriptsOf(stages: readonly Stage[]): { first: string; between: string } {
  const settings = stages
    .flatMap(({ texts }) => texts)
    .flatMap((text) => Array.from(text.matchAll(CUSTOM_SETTING), ([, name = '']) => name));
  const parts = [
    'ARRAY(SELECT s FROM pg_catalog.pg_db_role_setting s)',
    ...[...new Set(settings)].map((name) => `pg_catalog.current_setting(${literal(name)}, true)`),
  ];
  const state = `ARRAY[${parts.map((part) => `${part}::pg_catalog.text`).join()}]::pg_catalog.text`;
  const hasTrigger = stages.some(({ texts }) => texts.some((text) => /\son\s+login\s/i.test(text)));
  const first = `SELECT ${state} AS backtab_state \\gset\n`;
  const variables = stages.flatMap(({ commands }) =>
    commands.flatMap((each) => variableOf(each) ?? []),
  );
  const between = [
    // As at the end of a session, but without the warning of ROLLBACK outside a transaction.
    'BEGIN \\; ROLLBACK;',
    'DISCARD ALL;',
    ...[...new Set(variables)].map((name) => `\\unset ${name}`),
    `\\warn ${SEPARATOR}`,
    `SELECT ${hasTrigger} OR ${state} <> :'backtab_state' AS backtab_differs \\gset`,
    '\\if :backtab_differs',
    '\\connect',
    `${first}\\endif\n`,
  ];
  return { first, between: between.join('\n') };
}
