/** Checks a compiler of an untested version, by building and running programs that test themselves. */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, extname, join } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { ToolError } from '../errors.ts';
import type { CommandLine } from '../platform.ts';
import { mapConcurrently } from './concurrently.ts';
import { say, textOf } from './steps.ts';

/** The programs for compilers that are built on LLVM. */
const LLVM_PROGRAMS = 'sdk/miscompilations';

/** A miscompiled program may never end. */
const TIMEOUT_SECONDS = 120;

/** Each run may start a browser. */
const CONCURRENT_RUNS = 4;

/** `(module (memory (export "memory") 1) (func (export "_start")))`, which no compiler can get wrong. */
const emptyProgram = Buffer.from(
  '0061736d01000000010401600000030201000503010001071302066d656d6f72790200065f737461727400000a040102000b',
  'hex',
);

/** A compiler, with the guards that backtab gives it. */
export interface Compiler {
  /** Its name and version, for messages. */
  readonly title: string;
  /** Has the command that installs or selects a tested version. */
  readonly remedy: string;
  /** What builds a program, by the extension of its source. */
  readonly commands: Readonly<Record<string, CommandLine>>;
  /** What those commands need in their environment. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The folder of its programs, from the root. */
  readonly folder?: string;
}

/** Where a pass is remembered. */
export interface Stamp {
  readonly file: string;
  /** Changes with the compiler, and with all that backtab adds to it. */
  readonly key: string;
}

/** One way to build one program. */
interface Build {
  readonly command: CommandLine;
  readonly source: string;
  readonly options: readonly string[];
}

const folderOf = ({ folder = LLVM_PROGRAMS }: Compiler): string => folder;

/** A program is built once for each of its lines `// Options:`, which may be empty. */
function buildsOf(folder: string, { commands }: Compiler): Build[] {
  const names = fs.readdirSync(folder).sort();
  const builds = names.flatMap((name) => {
    const [command, source] = [commands[extname(name)], join(folder, name)];
    if (command === undefined) return [];
    const lines = textOf(source).match(/(?<=^\/\/ Options:).*/gm);
    if (lines === null) throw new Error(`${source} lacks a line "// Options:"`);
    return lines.map((line) => ({ command, source, options: line.match(/\S+/g) ?? [] }));
  });
  if (builds.length === 0) throw new Error(`${folder} has no programs`);
  return builds;
}

/** Resolves to nothing if a command succeeds, or else to the line that says best why it has not. */
function failureOf(
  [program, ...args]: CommandLine,
  variables: Compiler['variables'] = {},
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const options = {
      env: { ...process.env, ...variables },
      maxBuffer: Infinity,
      windowsHide: true,
    };
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      // Go heads its errors with `# PACKAGE`.
      const lines = `${stdout}\n${stderr}`.replace(/^# .*/gm, '').match(/\S.*/g) ?? [];
      const line = lines.find((each) => /error|^panic:/i.test(each)) ?? lines[0];
      const cause = line?.replace(/^backtab: /, '') ?? `status ${error?.signal ?? error?.code}`;
      resolve(error === null ? undefined : cause);
    });
    child.stdin?.end();
  });
}

/**
 * Builds and runs the compiler's programs, in Node.js or else in a browser.
 *
 * @param root - the checkout with its tool built, or the directory of the package `backtab`
 * @returns false, after a warning, if this machine cannot run programs
 * @throws ToolError if a program does not build, or has a wrong result
 */
export async function runKnownMiscompilations(root: string, compiler: Compiler): Promise<boolean> {
  const { title, remedy, variables } = compiler;
  const tool = [process.execPath, join(root, 'backtab')] as const;
  const run = (program: string): Promise<string | undefined> =>
    failureOf([...tool, 'run', '--runtime=auto', `--timeout=${TIMEOUT_SECONDS}`, program]);
  const scratch = fs.mkdtempSync(join(tmpdir(), 'backtab-check-'));

  async function tryBuild({ command, source, options }: Build): Promise<void> {
    const program = join(fs.mkdtempSync(join(scratch, 'build-')), 'program.wasm');
    const how = options.length > 0 ? ` with ${options.join(' ')}` : '';
    const what = `${folderOf(compiler)}/${basename(source)}${how}`;
    const error = await failureOf([...command, ...options, '-o', program, source], variables);
    if (error !== undefined)
      throw new ToolError(`${title} cannot build ${what} (${error}); ${remedy}`);
    const result = await run(program);
    if (result !== undefined)
      throw new ToolError(`${title} miscompiles ${what} (${result}); ${remedy}`);
  }

  try {
    // The tool has one status for a missing runtime and for invalid code, which must not pass.
    fs.writeFileSync(join(scratch, 'empty.wasm'), emptyProgram);
    const obstacle = await run(join(scratch, 'empty.wasm'));
    if (obstacle !== undefined) {
      say(
        `warning: ${title} is untested and may miscompile programs, but nothing here can run its check (${obstacle}); install Node.js 26 or newer and repeat this command, or ${remedy}`,
      );
      return false;
    }
    const builds = buildsOf(join(root, folderOf(compiler)), compiler);
    const passed = new Set<Build>();
    const most = Math.min(CONCURRENT_RUNS, availableParallelism());
    // This stops at a failure, since a broken runtime would make every program wait for its timeout.
    await mapConcurrently(builds, most, (build) =>
      tryBuild(build).then(() => passed.add(build)),
    ).catch(() => undefined);
    // A busy machine can fail a build or a run too, so only a failure without competition counts.
    for (const build of builds) if (!passed.has(build)) await tryBuild(build);
    return true;
  } finally {
    fs.rmSync(scratch, { recursive: true, force: true, maxRetries: 10 });
  }
}

/**
 * Does {@link runKnownMiscompilations}, unless the compiler has passed before.
 *
 * @param buildTool - builds the tool of a checkout
 */
export async function checkOnce(
  root: string,
  compiler: Compiler,
  stamp: Stamp,
  buildTool?: () => Promise<void>,
): Promise<void> {
  const key = digest(stamp.key, digestOfPath(join(root, folderOf(compiler))));
  if (textOf(stamp.file) === key) return;
  say(`checking the untested ${compiler.title} for known miscompilations, once`);
  await buildTool?.();
  if (!(await runKnownMiscompilations(root, compiler))) return;
  fs.mkdirSync(dirname(stamp.file), { recursive: true });
  fs.writeFileSync(stamp.file, key);
}
