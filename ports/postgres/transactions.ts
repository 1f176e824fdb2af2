/**
 * Runs migrations in the transactions of their tools, where PostgreSQL allows that. Most statements that allow
 * none are found in the text. For the others the transaction fails, and the migration runs again without one.
 */
import { bytesOf } from 'backtab/server';
import type { Transaction } from '../shared/directives.ts';
import { searchable } from '../shared/lines.ts';
import { RUN_THE_TOOL } from '../shared/listing.ts';
import type { Step } from '../shared/scripts.ts';
import { warnOnce } from '../shared/warnings.ts';
import { codeOf, commandsOf } from './psql-commands.ts';
import type { Stage } from './staging.ts';

const statement = (forms: string): RegExp =>
  new RegExp(String.raw`(?:^|;) ?(${forms.trim().replaceAll(/\n\s*/g, '|')})\b`, 'i');

const FORBIDDEN = statement(`
  (create( unique)?|drop) index concurrently
  reindex[^;]* (concurrently|schema|database|system)
  alter table [^;]* concurrently
  (create|drop) (database|tablespace|subscription)
  alter (system|subscription|database [^;]* tablespace)
  vacuum|discard all|(commit|rollback) prepared`);

/** `END` also closes the body of a function. */
const CONTROL = statement(`
  begin|start transaction|commit|abort|prepare transaction
  rollback(?![^;]* to )
  end(?<!begin atomic.*)`);

/** What may fail in a transaction, depending on the database. */
const RISKY =
  /\b(add\s+value|isolation\s+level|call|cluster|reindex)\b|\bdo\s+(\$|'|language)[^]*\b(commit|rollback)\b/i;

const WRITE = statement('insert|update|delete|merge|copy|with|do|select');
const CHANGE = statement('alter|drop|truncate|create( unique)? index|do|select');

/** A table cannot be changed while the checks of its deferred constraints are pending. */
const changesAfterWrite = (code: string): boolean =>
  WRITE.test(code) && CHANGE.test(code.slice(code.search(WRITE)).replace(WRITE, '_'));

/** Triggers and rules let any write use one. */
const MAY_USE_SEQUENCE =
  /\b(insert|copy|merge|select|call|perform|nextval|truncate|(delete|update)(?<!\bon\s+\w+))\b/i;

/** The errors that only a transaction causes. */
const CAUSED_BY_TRANSACTION =
  /inside a transaction block|unsafe use of new value|pending trigger events|invalid transaction termination|before any query|out of shared memory/;

const SEQUENCES = 'backtab: sequences';

/** A rollback does not undo `nextval`, so this prints statements that do. */
const PRINT_SEQUENCES = `DO $$ DECLARE id regclass; one text; every text := ''; BEGIN
  FOR id IN SELECT oid FROM pg_catalog.pg_class WHERE relkind = 'S' AND relpersistence <> 't'
    AND pg_catalog.pg_has_role(relowner, 'USAGE') LOOP
    EXECUTE 'SELECT last_value || '','' || is_called FROM ' || id INTO one;
    every := every || 'SELECT pg_catalog.setval(' || id::oid || ',' || one || ');';
  END LOOP;
  RAISE INFO '${SEQUENCES} %', every;
END $$`;

/** What messages call a step's files. */
export const filesOf = (step: Step): string =>
  isJoined(step) ? step.root.name : step.scripts.map(({ place }) => place.name).join(', ');

/** Joins the steps of each folder whose tool has one transaction for all, unless a file prevents that. */
export function joinTransactions(steps: readonly Step[]): Step[] {
  const allows = ({ bytes }: Step['scripts'][number]): boolean => {
    const text = searchable(bytes);
    const code = codeOf(text);
    return !FORBIDDEN.test(code) && !CONTROL.test(code) && commandsOf(text).next().done === true;
  };
  const joined: Step[] = [];
  let open: Step | undefined;
  for (const step of steps) {
    const joins = step.transaction?.scope === 'folder' && step.scripts.every(allows);
    const earlier = joins && open?.root === step.root ? joined.pop() : undefined;
    joined.push({ ...step, scripts: [...(earlier?.scripts ?? []), ...step.scripts] });
    open = joins ? step : undefined;
  }
  return joined;
}

const isJoined = ({ transaction, scripts }: Step): boolean =>
  transaction?.scope === 'folder' && scripts.length > 1;

/** A stage, and the statements around its scripts. */
export interface Run {
  readonly stage: Stage;
  readonly before?: readonly string[];
  readonly after?: readonly string[];
  /** Whether a failure rolls all of it back. */
  readonly isAtomic?: boolean;
}

/** Like `SET LOCAL`, but the server does not warn of it outside a transaction. */
const LOCAL_SETTING = /^[ \t]*select\s+[\w.]*set_config\s*\([^;]*,\s*true\s*\)\s*;/im;

function withoutTransaction(stage: Stage): Run {
  const { step, texts } = stage;
  const setsLocally = (text: string): boolean =>
    LOCAL_SETTING.test(text) && /set_config/i.test(codeOf(text));
  if (texts.some(setsLocally) && !texts.some((text) => CONTROL.test(codeOf(text)))) {
    warnOnce(
      `${filesOf(step)} runs without a transaction, so set_config(…, true) has no effect; put BEGIN and COMMIT into it`,
    );
  }
  return { stage };
}

/** @param mayDefer - Whether the database may have deferred constraints. */
export function runOf(stage: Stage, mayDefer: boolean): Run {
  const { step, texts, commands } = stage;
  const mentions = (form: RegExp): boolean => texts.some((text) => form.test(text));
  // Other commands may reconnect, or go on after an error.
  const command = commands.find(({ name }) => !/^(ir?|include\w*|copy|q?echo)$/.test(name));
  if (command !== undefined) warnOfFallback(step, `${filesOf(step)} has psql's \\${command.name}`);
  if (step.unsplitBy !== undefined) warnOfOneQuery(stage, step.unsplitBy);
  if (step.transaction === undefined || command !== undefined) return withoutTransaction(stage);
  const code = texts.map(codeOf).join(';');
  const isAtomic = !CONTROL.test(code);
  const [, forbidden] = FORBIDDEN.exec(code) ?? [];
  if (forbidden !== undefined) {
    if (isAtomic && !runsUnasked(step.transaction, code))
      warnOfFallback(step, `${filesOf(step)} has ${forbidden}`);
    return withoutTransaction(stage);
  }
  const isRisky = isJoined(step) || mentions(RISKY) || (mayDefer && changesAfterWrite(code));
  if (isRisky && !isAtomic) return { stage, after: ['COMMIT'] };
  const before = isRisky && mentions(MAY_USE_SEQUENCE) ? [PRINT_SEQUENCES, 'BEGIN'] : ['BEGIN'];
  return { stage, before, after: ['COMMIT'], isAtomic };
}

/** A new value of an enum that the same text uses. */
const USED_NEW_VALUE =
  /\badd\s+value\s+(?:if\s+not\s+exists\s+)?('[^']*')[^]*?(?<!\b(?:before|after)\s+)\1/i;

/** PostgreSQL runs a query of several statements in a transaction, unless that has its own `COMMIT`. */
function warnOfOneQuery({ step, texts }: Stage, tool: string): void {
  const code = texts.map(codeOf).join(';');
  const usesValue = !CONTROL.test(code) && texts.some((text) => USED_NEW_VALUE.test(text));
  const cause = FORBIDDEN.exec(code)?.[1] ?? (usesValue ? 'a new value of an enum' : undefined);
  if (cause === undefined || statementsOf(code).length < 2) return;
  warnOnce(
    `${filesOf(step)} has ${cause} beside other statements, at which ${tool} fails, unlike init, because it sends them as one query; give it a migration of its own, and ${RUN_THE_TOOL}`,
  );
}

const statementsOf = (code: string): string[] =>
  code.split(';').filter((each) => each.trim() !== '');

/** Whether a tool runs this code, which has a statement that allows no transaction, without a directive. */
function runsUnasked({ needsNoDirective: where }: Transaction, code: string): boolean {
  const statements = statementsOf(code);
  if (where === 'among such statements') return statements.every((each) => FORBIDDEN.test(each));
  return where === 'anywhere' || (where === 'alone' && statements.length === 1);
}

/** Says that the tool would have failed where `init` has not. */
export function warnOfFallback({ transaction }: Step, cause: string): void {
  if (transaction === undefined) return;
  // Such tools differ by version and setting.
  const verb = transaction.needsNoDirective === undefined ? 'would' : 'may';
  warnOnce(
    `init left out the transaction in which ${transaction.tool} ${verb} fail on an empty database: ${cause}`,
  );
}

/** Matches what `before` prints. */
export const PRINTED_SEQUENCES = new RegExp(`^INFO: +${SEQUENCES} (.*)\n`, 'm');

/**
 * The steps to try in place of one that has failed, if its transaction may be the cause.
 *
 * @param output - What psql has printed for it.
 * @param error - The line of that with the error.
 */
export function fallbackOf(
  { stage: { step }, isAtomic }: Run,
  output: string,
  error: string,
): Step[] {
  if (isAtomic !== true || !(isJoined(step) || CAUSED_BY_TRANSACTION.test(error))) return [];
  const bare = { ...step, transaction: undefined };
  const bytes = bytesOf(PRINTED_SEQUENCES.exec(output)?.[1] ?? '');
  return [
    { ...bare, scripts: [{ place: step.root, bytes }] },
    // In production, each file may have been deployed by itself.
    ...(isJoined(step) ? step.scripts.map((script) => ({ ...step, scripts: [script] })) : [bare]),
  ];
}
