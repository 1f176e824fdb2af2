/** Decides which tests count: those that pass on this machine's Linux without privileges. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { run, runOk } from '../../support/sdk.ts';
import { asNobody, isRoot, NOBODY, runCopy } from '../common/unprivileged.ts';
import { compilerArguments, compiling, outputOf, TIMEOUT_MS } from './suite.ts';

/** Tests that call these functions are not run at all. */
const exclusions = [
  { functions: /\b(clock_settime|settimeofday|stime|adjtime)\b/, verdict: 'sets the clock' },
  { functions: /\b(system|popen|exec[lv]p?e?)\b/, verdict: 'runs another program' },
];

/** Tests that keep a thousand or more processes busy, which stalls the machine for minutes. */
const overloading = ['pthread_cond_broadcast/1-2', 'shm_open/23-1'];

/** The verdict of a test that counts. */
export const PASSES = 'passes on Linux';

const dropPrivileges = isRoot
  ? asNobody.join(' ')
  : `unshare --map-user=${NOBODY} --map-group=${NOBODY}`;

/**
 * Arguments of `unshare` that give a test its own processes, message queues, /dev/shm and /tmp.
 * Some tests signal process 1 or their process group, and many use the same names.
 */
const isolation = [
  ...(isRoot ? [] : ['--map-root-user']),
  ...['--pid', '--fork', '--kill-child', '--ipc', '--mount', 'sh', '-c'],
  `mount -t tmpfs tmpfs /dev/shm && mount -t tmpfs tmpfs /tmp && ${dropPrivileges} setsid "$0"; exit`,
];
if (spawnSync('unshare', [...isolation, 'true']).status !== 0) {
  throw new Error('The native runs need namespaces; allow unprivileged user namespaces.');
}

async function passes(program: string): Promise<boolean> {
  const { end } = await runCopy(program, ['unshare', ...isolation], TIMEOUT_MS);
  return end === 0;
}

async function judge(test: string, program: string): Promise<string> {
  const built = await compiling(() =>
    run('gcc', [...compilerArguments(test), '-pthread', '-lrt', '-lm', '-o', program]),
  );
  // Such a test would no longer count, only because a compiler has become stricter.
  if (/error: .*\[-W/.test(built.stderr)) {
    throw new Error(`Turn this error off in tests/linux/posix/suite.ts:\n${built.stderr}`);
  }
  if (built.status !== 0) return 'does not build on Linux';
  const { stdout: imports } = await runOk('nm', ['--undefined-only', program]);
  const excluded = exclusions.find(({ functions }) => functions.test(imports));
  return excluded?.verdict ?? ((await passes(program)) ? PASSES : 'fails on Linux');
}

/** Returns {@link PASSES}, or why the test does not count. The verdict is kept in build/posix. */
export async function nativeVerdict(test: string): Promise<string> {
  if (overloading.includes(test)) return 'overloads the machine';
  const kept = `${outputOf(test)}.verdict`;
  if (existsSync(kept)) return readFileSync(kept, 'utf8');
  mkdirSync(dirname(kept), { recursive: true });
  const program = `${outputOf(test)}.native`;
  const verdict = await judge(test, program);
  rmSync(program, { force: true });
  writeFileSync(kept, verdict);
  return verdict;
}
