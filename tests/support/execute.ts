/** The runner's child processes: their environment, output and times. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { killTree } from '../../site/process-tree.ts';
import { killProcessesWith } from './leftovers.ts';

const scratch = mkdtempSync(join(tmpdir(), 'backtab-'));
/** The tests' /tmp, with its mode, because upstream suites run as the user nobody. */
const temporary = mkdtempSync(join(tmpdir(), 'backtab-'));
chmodSync(temporary, 0o1777);
process.on('exit', () => {
  killProcessesWith(`TMPDIR=${temporary}`);
  try {
    for (const directory of [scratch, temporary])
      rmSync(directory, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
  } catch (error) {
    console.log(`temporary files are left: ${String(error)}`);
  }
});

let scratchFiles = 0;

/** A new path, which is removed when the run ends. */
export const scratchFile = (): string => join(scratch, `${scratchFiles++}.out`);

export const headlessShell = '/usr/lib/chromium/chromium-headless-shell';

function environment(): NodeJS.ProcessEnv {
  return {
    // Chromium without its windows is the same engine, and takes half the CPU time for a tab.
    ...(existsSync(headlessShell) && { BACKTAB_CHROMIUM: headlessShell }),
    ...process.env,
    // Tests that run make themselves must find what they find when started by hand.
    MAKEFLAGS: undefined,
    MAKELEVEL: undefined,
    MFLAGS: undefined,
    // Tests and killed browsers leave files behind. The path is short, since sockets lie there.
    TMPDIR: temporary,
    // Each file of tests is a process that loads much the same modules.
    NODE_COMPILE_CACHE: join(scratch, 'modules'),
  };
}

/** Prints a text with a name before each line. */
export function say(name: string, text: string): void {
  console.log(text.replace(/^/gm, `${name.padEnd(16)} `));
}

export interface Times {
  wallSeconds: number;
  /** With that of all descendants that were waited for. */
  cpuSeconds: number;
}

export interface Execution extends Times {
  /** How the command ended, unless it succeeded. */
  failure: string | undefined;
  /** Standard output and standard error. */
  lines: string[];
}

export interface ExecuteOptions {
  env?: NodeJS.ProcessEnv;
  /** The name under which the output is printed. Without one it is only returned. */
  name?: string;
  timeoutMinutes?: number;
}

/** The second line of bash's `times` is that of its children: `0m1.234s 0m0.567s`. */
function readCpuSeconds(file: string): number {
  const line = existsSync(file) ? readFileSync(file, 'utf8').split('\n')[1] : undefined;
  return [...(line ?? '').replaceAll(',', '.').matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds),
    0,
  );
}

/** Runs a command to its end. */
export async function execute(command: string[], options: ExecuteOptions): Promise<Execution> {
  const { env, name, timeoutMinutes } = options;
  const startMs = performance.now();
  const times = scratchFile();
  const script = '"$@"; status=$?; times >"$0"; exit $status';
  const child = spawn('bash', ['-c', script, times, ...command], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...environment(), ...env },
  });
  const lines: string[] = [];
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      lines.push(line);
      if (name !== undefined) say(name, line);
    });
  }
  let failure: string | undefined;
  const kill = (): void => {
    failure = `killed after ${timeoutMinutes} minutes`;
    if (child.pid !== undefined && child.exitCode === null) void killTree(child.pid);
    // A process outside the tree may hold the pipes.
    for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
  };
  const timer = timeoutMinutes && setTimeout(kill, timeoutMinutes * 60_000);
  await once(child, 'close');
  clearTimeout(timer);
  if (child.exitCode !== 0) failure ??= child.signalCode ?? `exit status ${child.exitCode}`;
  const wallSeconds = (performance.now() - startMs) / 1000;
  return { failure, lines, wallSeconds, cpuSeconds: readCpuSeconds(times) };
}

/** How a command failed, with its last lines. */
export function causeOf({ failure, lines }: Execution): string {
  return [failure, ...lines.slice(-11)].join('\n');
}
