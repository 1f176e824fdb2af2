/** Loads the scripts, dumps and folders of the option `init`. */
import { textOf, type Files } from 'backtab/server';
import { resolve } from '../shared/places.ts';
import { reasonOf } from '../shared/reason.ts';
import { failureOf, stepsOf, type Source, type Step } from '../shared/scripts.ts';
import { serverWarnings, type ServerWarning } from '../shared/warnings.ts';
import { clientError, runClient, type Target } from './clients.ts';
import { adaptClusterDump } from './cluster-dump.ts';
import { checkDumpEnd } from './dump-end.ts';
import type { Login } from './protocol.ts';
import { canFollow, planOf, SEPARATOR } from './sessions.ts';
import { Stage, WORKING_DIRECTORY } from './staging.ts';
import {
  fallbackOf,
  filesOf,
  joinTransactions,
  PRINTED_SEQUENCES,
  runOf,
  warnOfFallback,
  type Run,
} from './transactions.ts';

const TITLE = 'PostgreSQL';

/** The remedies for what commonly goes wrong with a file from elsewhere. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [
    /role ".*" does not exist/,
    'Dump with --no-owner --no-acl, or create the role with the option user or an earlier script.',
  ],
  [
    /invalid byte sequence for encoding "UTF8"/,
    "Save the file as UTF-8, or begin it with a line such as SET client_encoding = 'WIN1252';",
  ],
  [
    /can only be used in transaction blocks/,
    'This file runs without a transaction; put BEGIN and COMMIT into it.',
  ],
  [
    /relation "[\w.]*(_migrations|schema_history|db_version)" does not exist/,
    'Unlike a migration tool, init keeps no table of migrations; create it in an earlier script.',
  ],
  [/syntax error at or near "[:$]"/, 'The placeholders of a migration tool are not replaced.'],
];

/** Loads each script in turn. @throws Error at the first statement that fails. */
export async function load(
  init: Source | readonly Source[],
  login: Login,
  target: Target,
  skipUnnumbered?: boolean,
): Promise<void> {
  const steps = await stepsOf(TITLE, init, skipUnnumbered);
  await loadSteps(joinTransactions(steps), {
    login,
    target,
    warn: serverWarnings(TITLE),
    mayDefer: false,
  });
}

/** What the steps of one load share. */
interface Loading {
  readonly login: Login;
  readonly target: Target;
  readonly warn: ServerWarning;
  /** Whether a step so far may have created a deferred constraint. */
  mayDefer: boolean;
}

async function loadSteps(steps: readonly Step[], loading: Loading): Promise<void> {
  let waiting: Stage[] = [];
  const flush = async (): Promise<void> => {
    await runScripts(
      waiting.map((stage) => runOf(stage, loading.mayDefer)),
      loading,
    );
    waiting = [];
  };
  for (const [index, step] of steps.entries()) {
    const fail = (cause: unknown): never => {
      throw failureOf(TITLE, step, cause, hintFor(reasonOf(cause)));
    };
    const archive = archiveOf(step);
    if (archive === undefined) {
      const scripts = step.scripts.map(({ place, bytes }) => ({
        place,
        bytes: adaptClusterDump(bytes, loading.login),
      }));
      const stage = await stageOf({ ...step, scripts }, index).catch(fail);
      if (!canFollow(waiting, stage)) await flush();
      waiting.push(stage);
      loading.mayDefer ||= stage.texts.some((text) => /\bdeferred\b/i.test(text));
    } else {
      await flush();
      await restore(archive, step, loading.target).catch(fail);
      loading.mayDefer = true;
    }
  }
  await flush();
}

async function stageOf(step: Step, id: number): Promise<Stage> {
  const stage = await Stage.of(step, id);
  for (const file of stage.files.values())
    checkDumpEnd(file, file.place.name === step.option ? 'it' : file.place.name);
  return stage;
}

/** The files of a dump in the custom, tar or directory format, as `/dump`. */
function archiveOf({ kind, scripts }: Step): Files | undefined {
  if (kind === 'directory-dump')
    return Object.fromEntries(scripts.map(({ place, bytes }) => [`/dump/${place.name}`, bytes]));
  const bytes = scripts[0]?.bytes ?? new Uint8Array();
  const isArchive = /^(PGDMP|toc\.dat\0)/.test(textOf(bytes.subarray(0, 8)));
  return isArchive && scripts.length === 1 ? { '/dump': bytes } : undefined;
}

async function restore(files: Files, { root, option }: Step, target: Target): Promise<void> {
  // The roles of the machine that was dumped do not exist here.
  const args = ['--exit-on-error', '--no-owner', '--no-acl', '--dbname=', 'dump'];
  try {
    await runClient('pg_restore', args, target, { files });
  } catch (cause) {
    throw root.name === option ? cause : new Error(`${root.name}: ${reasonOf(cause)}`, { cause });
  }
}

/** Runs the stages in one psql, or in more if a transaction fails. */
async function runScripts(runs: readonly Run[], loading: Loading): Promise<void> {
  if (runs.length === 0) return;
  const stages = runs.map(({ stage }) => stage);
  const plan = planOf(runs);
  const files = Object.fromEntries<string | Uint8Array>([
    ...[WORKING_DIRECTORY, ...stages.flatMap(({ directories }) => directories)].map(
      (path) => [path, ''] as const,
    ),
    ...stages.flatMap((stage) =>
      [...stage.files].map(([path, { bytes }]) => [path, bytes] as const),
    ),
    ...Object.entries(plan.files),
  ]);
  const args = ['-Xq', '--set=ON_ERROR_STOP=1', '--output=/dev/null', ...plan.args];
  let outputs: string[] = [];
  const onStderr = (all: string): void => {
    outputs = all.split(`${SEPARATOR}\n`);
    for (const [index, run] of runs.entries())
      passWarnings(outputs[index] ?? '', run, loading.warn);
  };
  try {
    await runClient('psql', args, loading.target, { files, cwd: WORKING_DIRECTORY, onStderr });
  } catch (error) {
    const [output = '', failed] = [outputs.at(-1), runs[Math.max(outputs.length - 1, 0)]];
    if (failed === undefined) throw error;
    const [, cause] = /^psql:(.*: ERROR: .*)/m.exec(withNames(output, failed)) ?? [];
    const fallback = cause === undefined ? [] : fallbackOf(failed, output, cause);
    if (cause === undefined || fallback.length === 0) throw explain(error, output, failed);
    await loadSteps(fallback, loading);
    warnOfFallback(failed.stage.step, cause);
    await runScripts(runs.slice(outputs.length), loading);
  }
}

/** The output of a stage, with the user's names for its files. What `COMMIT` reports has no line. */
function withNames(output: string, { stage }: Run): string {
  return output
    .replace(PRINTED_SEQUENCES, '')
    .replaceAll(/(?<=^psql:).+?(?=:\d+: )/gm, (path) => {
      return stage.files.get(resolve(WORKING_DIRECTORY, path))?.place.name ?? path;
    })
    .replaceAll(/^(?=ERROR: |WARNING: )/gm, () => `psql:${filesOf(stage.step)}: `)
    .replace(/(?<=error: )\/\.init\/[\d-]+(\/_)*\//, '');
}

function passWarnings(output: string, run: Run, warn: ServerWarning): void {
  const warnings = withNames(output, run).matchAll(/^psql:(.+?): WARNING: +(.*)/gm);
  for (const [, where = '', message = ''] of warnings) {
    // A file's own BEGIN and COMMIT meet those of its tool, or those of the reset.
    const isOurs = run.after !== undefined || where.startsWith('/.init/');
    if (!isOurs || !message.endsWith('transaction in progress')) warn(message, () => where);
  }
}

/** Turns a failure of psql into that of the stage that was running. */
function explain(error: unknown, output: string, run: Run): Error {
  // cast: any member of an error can be asked for.
  const { status = 0, stderr = '' } = Object(error) as { status?: number; stderr?: string };
  const { stage } = run;
  const [, missing] = /error: (.*): No such file or directory\n$/.exec(output) ?? [];
  const named = withNames(output, run);
  // Otherwise the node has failed, and the message says why.
  const isOfPsql = reasonOf(error) === clientError('psql', status, stderr).message;
  const cause = isOfPsql ? clientError('psql', status, named) : error;
  const hint =
    missing === undefined
      ? (cleanHint(output, stage) ?? hintFor(named.split('ERROR: ').at(-1) ?? ''))
      : (stage.problems.get(resolve(WORKING_DIRECTORY, missing)) ??
        'Files are read before the script runs, so write the path itself, or set it with \\set.');
  return failureOf(TITLE, stage.step, cause, hint);
}

/** The remedy for a dump whose first statements drop what a new database does not have. */
function cleanHint(output: string, { texts }: Stage): string | undefined {
  const [, line] = /:(\d+): ERROR: .* does not exist\n/.exec(output) ?? [];
  const isDrop = (text: string): boolean =>
    /^-- (PostgreSQL database|Dumped by pg_dump)/m.test(text.slice(0, 500)) &&
    /^(DROP |ALTER .* DROP |SELECT pg_catalog\.lo_unlink)/.test(
      text.split('\n', Number(line)).at(-1) ?? '',
    );
  return line !== undefined && texts.some(isDrop)
    ? 'The dump drops objects that a new database lacks; add --if-exists to --clean, or dump without --clean.'
    : undefined;
}

function hintFor(reason: string): string | undefined {
  return HINTS.find(([cause]) => cause.test(reason))?.[1];
}
