/**
 * Gives each script a session as good as new, without the cost of a new psql and a new backend with empty caches.
 * Scripts share one psql, which resets the session between them, unless one leaves something that no reset undoes.
 */
import type { Files } from 'backtab/server';
import { SEARCHED_BYTES } from '../shared/lines.ts';
import { literal } from './protocol.ts';
import type { Command } from './psql-commands.ts';
import type { Stage } from './staging.ts';
import type { Run } from './transactions.ts';

/** The commands that change nothing in psql that a later script could notice. */
const HARMLESS =
  /^(ir?|include(_relative)?|copy|q?echo|warn|if|elif|else|endif|g|gexec|q|quit|timing|d\w*\+?)$/;

/** What lasts as long as a backend, and what makes `commandsOf` unreliable. */
const LASTING =
  /\b(load\s+'|setseed\b|set\s+seed\b|dblink_connect|temp_buffers|alter\s+system\b|standard_conforming_strings\W+(to\W+)?(off|false))/i;

/** The names of custom settings, which a reset leaves as `''` where a new session has none. */
const CUSTOM_SETTING =
  /\b(?:(?:current_setting|set_config)\s*\(\s*'+|(?:show|(?:re)?set(?:\s+(?:local|session))?)\s+"?)(\w+(?:\.\w+)+)/gi;

/**
 * Whether the backend may have compiled a function of the user's that has variables. PL/pgSQL keeps their types,
 * also after `DISCARD ALL`. Its settings exist once it is loaded.
 */
const HAS_COMPILED = `pg_catalog.current_setting('plpgsql.variable_conflict', true) IS NOT NULL
  AND EXISTS (SELECT FROM pg_catalog.pg_proc WHERE oid >= 16384 AND prosrc ILIKE '%declare%')`;

/** Strings, quoted names, and comments that contain no other. */
const QUOTED = /'[^']*'|"[^"]*"|--.*|\/\*(?:(?!\/\*)[^])*?\*\//g;

/** A statement that calls no function for its effect. A new column's default would be computed. */
const DEFINITION =
  /^\s*($|comment\s|(create(\s+unique)?|drop|alter(?![^]*\b(default|using)\b[^,]*\())\s+(table|index|type|schema|sequence)\s)/i;

/**
 * What the end of a session does, and then `DISCARD ALL`, which would need a round trip of its own. Without
 * `BEGIN`, the server would log a warning.
 */
const RESET = `BEGIN; ROLLBACK; RESET ALL; CLOSE ALL; SET SESSION AUTHORIZATION DEFAULT; DEALLOCATE ALL; UNLISTEN *;
  DISCARD PLANS; DISCARD TEMP; DISCARD SEQUENCES; SELECT pg_catalog.pg_advisory_unlock_all() AS backtab_unlocked`;

const [FIRST_FILE, RESET_FILE] = ['/.init/first', '/.init/reset'];

/** The line that psql prints on standard error between sessions. */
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

/** Whether a script only defines tables and the like. Most migrations do, and are faster than a reset. */
function leavesNothing(text: string): boolean {
  if (text.length > 1e6 || /\\|pg_temp/i.test(text)) return false;
  const bare = text.replaceAll(QUOTED, (found) => (/^["']/.test(found) ? ' x ' : ' '));
  if (/\$|\/\*|\b(select|values|execute)\b/i.test(bare)) return false;
  return bare.split(';').every((statement) => DEFINITION.test(statement));
}

/**
 * The arguments with which one psql runs these stages, and the files that it needs for that. After a reset, a
 * query tells whether a new session would begin differently, as after `ALTER DATABASE … SET`. Only then does
 * psql reconnect.
 */
export function planOf(runs: readonly Run[]): { args: string[]; files: Files } {
  const stages = runs.map(({ stage }) => stage);
  const mentions = (words: RegExp): boolean =>
    stages.some(({ texts }) => texts.some((text) => words.test(text)));
  const hasTriggers = mentions(/\bevent\s+trigger\b/i);
  const needsReset = stages.map(
    ({ texts }, index) => index + 1 < stages.length && (hasTriggers || !texts.every(leavesNothing)),
  );
  const args = runs.flatMap(({ stage, before = [], after = [] }, index) => [
    ...(index === 0 ? [] : [`--command=\\warn ${SEPARATOR}`]),
    ...before.map((sql) => `--command=${sql}`),
    ...stage.scripts.map((path) => `--file=${path}`),
    ...after.map((sql) => `--command=${sql}`),
    ...(needsReset[index] ? [`--file=${RESET_FILE}`] : []),
  ]);
  if (!needsReset.includes(true)) return { args, files: {} };
  const state = stateOf(stages);
  const remember = `SELECT ${state} AS backtab_state \\gset`;
  const hasLoginTrigger = hasTriggers && mentions(/\son\s+login\s/i);
  const differs = `${hasLoginTrigger} OR ${HAS_COMPILED} OR ${state} <> :'backtab_state'`;
  const variables = stages.flatMap(({ commands }) =>
    commands.flatMap((each) => variableOf(each) ?? []),
  );
  const reset = [
    `${RESET.replaceAll(';', '\\;')}, ${differs} AS backtab_differs \\gset`,
    ...['\\if :backtab_differs', '\\connect', remember, '\\endif'],
    ...[...new Set(variables)].map((name) => `\\unset ${name}`),
  ];
  return {
    args: [`--file=${FIRST_FILE}`, ...args],
    files: { [FIRST_FILE]: remember, [RESET_FILE]: reset.join('\n') },
  };
}

/** An expression that changes with what a new session would get, or with what a reset leaves behind. */
function stateOf(stages: readonly Stage[]): string {
  const settings = stages
    .flatMap(({ texts }) => texts)
    .flatMap((text) => Array.from(text.matchAll(CUSTOM_SETTING), ([, name = '']) => name));
  const parts = [
    'ARRAY(SELECT s FROM pg_catalog.pg_db_role_setting s)::pg_catalog.text',
    ...[...new Set(settings)].map((name) => `pg_catalog.current_setting(${literal(name)}, true)`),
  ];
  // The hash is the same in every client encoding.
  return `pg_catalog.hashtextextended(ARRAY[${parts.join()}]::pg_catalog.text, 0)`;
}
