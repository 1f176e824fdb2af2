/**
 * Runs clang-tidy on C and C++ files, shellcheck on shell scripts, flake8 on Python and gofmt on Go,
 * except those in exempt.txt. It also checks that the shell scripts of the package are portable.
 *
 *     node tools/lint/sources.ts [FILE…]      by default, all files of the checkout
 *     node tools/lint/sources.ts --changed    those that this checkout has changed; see tests/support/changes.ts
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';
import { digest } from '../../builder/digest.ts';
import { changes } from '../../tests/support/changes.ts';
import { includedFiles } from './includes.ts';
import { isShellScript, portabilityFindings } from './portability/shipped.ts';
import { configurationsOf, hasPassed, recordPassed, type Check } from './results.ts';

const CLANG_TIDY = `${toolchain}/llvm/bin/clang-tidy`;

/** Runs a tool, prints its findings, and resolves to whether there were none. */
type Job = () => Promise<boolean>;

/** Folders whose C and C++ files may need the headers of something that was not built here. */
const USES_PORTS =
  /^(ports|examples\/react|sdk\/compiler-rt|tests\/linux\/libraries|tests\/packages\/npm\/minimal)\//;

function targetFlags(): string[] {
  const lines = readFileSync('sdk/setup/target.flags', 'utf8').split('\n');
  return [...lines.filter((line) => line.startsWith('-')), `--sysroot=${toolchain}/sysroot`];
}

/** As in sdk/setup/runtime.mk, for the files that compile only to WebAssembly. */
function wasmFlags(file: string): string[] {
  const sysroot = `${toolchain}/sysroot`;
  const target = [...targetFlags(), '-mgc'];
  if (/\.cc$|^sdk\/kernel\/|^sdk\/libc\/(iconv\/.*|openmp\/\w+)\.h$/.test(file)) {
    const directories = [`${sysroot}/include/c++/v1`, 'tools/lint/calls'];
    return [
      ...target,
      '-xc++',
      '-std=c++23',
      '-Isdk/kernel',
      ...directories.map((path) => `-isystem${path}`),
    ];
  }
  const musl = ['arch/generic', 'src/include', 'src/internal', '.'];
  const directories = [
    `${toolchain}/runtime/include`,
    'tools/lint/calls',
    `${sysroot}/src/arch`,
    ...musl.map((path) => `${sysroot}/src/musl/${path}`),
    `${sysroot}/src/dlmalloc`,
  ];
  // The headers of arch/ are parts of musl's, and rely on what those include first.
  const context = /^sdk\/libc\/arch\/\w+\.h$/.test(file)
    ? ['errno.h', 'stdint.h', 'sys/syscall.h']
    : [];
  return [
    ...target,
    '-xc',
    '-std=gnu23',
    '-D_XOPEN_SOURCE=700',
    ...directories.map((path) => `-isystem${path}`),
    ...context.flatMap((header) => ['-include', header]),
  ];
}

/** The flags that a file is compiled with, as far as they matter for reading it. */
function compilerFlags(file: string): string[] {
  if (file.startsWith('sdk/compiler-rt/sanitizers/')) {
    const folders = ['sanitizers/empty', 'compiler-rt/lib'].map(
      (path) => `-isystem${toolchain}/objects/${path}`,
    );
    return [
      ...targetFlags(),
      '-xc++',
      '-std=c++23',
      ...folders,
      '-include',
      `${dirname(file)}/port.h`,
    ];
  }
  if (file.startsWith('sdk/compiler-rt/profile/')) {
    const llvm = `-isystem${toolchain}/objects/compiler-rt`;
    return [...targetFlags(), `${llvm}/include`, `${llvm}/lib/profile`];
  }
  if (/^sdk\/(libcxx\/|tests\/programs\/library\/.*\.cc$)/.test(file)) {
    // The additions are parts of libc++'s headers, and rely on what those include first.
    const library = ['-Isdk/libcxx/include', `-isystem${toolchain}/sysroot/include/c++/v1`];
    const context = file.includes('/__additions/') ? ['-include', 'bits/stdc++.h'] : [];
    return [...targetFlags(), '-xc++', '-std=c++23', ...library, ...context];
  }
  if (file.startsWith('sdk/libc/extras/include/bits/glibc/')) {
    // These continue musl's headers.
    const headers = ['netdb.h', 'pthread.h', 'spawn.h', 'stdint.h', 'wchar.h'];
    return [
      ...targetFlags(),
      '-xc',
      '-D_GNU_SOURCE',
      ...headers.flatMap((name) => ['-include', name]),
    ];
  }
  // A part of <unistd.h>, which defines the macro.
  if (file.endsWith('/bits/syscall_overload.h'))
    return [...targetFlags(), '-xc++', '-D__IS_CLONE_SYSCALL=!'];
  if (file === 'sdk/tests/programs/openmp.cc')
    return ['-std=c++23', '-fopenmp', '-isystemsdk/libc/openmp/include'];
  if (file.startsWith('sdk/tests/libc/')) return targetFlags();
  if (file === 'sdk/tests/programs/wasi_libc.c') {
    return [...targetFlags(), '-D_GNU_SOURCE', `-isystem${toolchain}/runtime/include`];
  }
  if (
    /^sdk\/(libc\/|runtime\/|kernel\/(host\/|gate\/memory_checks|shared\/entry))/.test(file) &&
    !file.endsWith('_test.cc')
  ) {
    return wasmFlags(file);
  }
  const language = file.endsWith('.c') ? ['-D_GNU_SOURCE'] : ['-xc++', '-std=c++23'];
  // sdk/cross/running.sh defines these paths.
  if (file.startsWith('sdk/cross/')) language.push('-DHOOK="h"', '-DCLIENT="c"', '-DRUNNER="r"');
  // The machine's ffi.h must find our target's header.
  if (file.startsWith('ports/libffi/')) language.push('-Iports/libffi');
  if (file === 'ports/boost/test_main.cc') language.push('-DBOOST_TEST_DYN_LINK');
  // A port's own programs see the libraries that `backtab port add` has installed.
  const prefix = file.startsWith('ports/') ? ['prefix/include'] : [];
  const libraries = ['llhttp', 'mbedtls/include', ...prefix].map(
    (path) => `-isystem${toolchain}/${path}`,
  );
  const own = ['.', 'sdk/kernel', 'sdk/libc/assertions/include', 'tests/linux/conformance'];
  return [...language, ...own.map((path) => `-I${path}`), ...libraries];
}

function succeeds(command: string, args: string[], reports = true): Promise<boolean> {
  return new Promise((settle) => {
    execFile(command, args, { maxBuffer: Infinity }, (error, stdout, stderr) => {
      const missing = `${command} cannot be started; run make setup-tests.`;
      if (error && reports) console.error(error.code === 'ENOENT' ? missing : stdout + stderr);
      settle(error === null);
    });
  });
}

function isKernelHeader(file: string): boolean {
  return /^sdk\/kernel\/(?!testing\/).*\.h$/.test(file);
}

/** How clang-tidy is run on a file: its own arguments, and the compiler's. */
function tidyArguments(file: string): [own: string[], flags: string[]] {
  const off: string[] = [];
  // System calls and closures pass addresses as integers.
  if (/^(sdk\/(libc|kernel|compiler-rt|tests\/libc)|ports\/libffi)\//.test(file)) {
    off.push('-performance-no-int-to-ptr');
  }
  if (file.startsWith('sdk/libcxx/')) off.push('-bugprone-std-namespace-modification');
  // dlmalloc computes an offset from a null pointer.
  if (['sdk/libc/malloc/allocator.c', 'sdk/runtime/checked_heap.c'].includes(file))
    off.push('-clang-analyzer-core.NullPointerArithm');
  // Unit tests run under the sanitizers, and GoogleTest's macros are most of the paths to analyze.
  if (file.endsWith('_test.cc')) off.push('-clang-analyzer-*');
  return [
    ['--quiet', '--config-file=.clang-tidy', `--checks=${off.join()}`],
    isKernelHeader(file) ? wasmFlags(file) : compilerFlags(file),
  ];
}

const textOf = (file: string): string => readFileSync(file, 'latin1');
const isProgram = (file: string): boolean => /\bint main\(/.test(textOf(file));

/** Includes a file. A program gets a namespace for its names, and its headers stay outside of that. */
function inclusionOf(file: string, index: number): string[] {
  const line = `#include "${resolve(file)}"  // NOLINT`;
  if (!isProgram(file)) return [line];
  const headers = textOf(file).match(/^#include .*/gm) ?? [];
  return [...headers, `namespace program${index} {`, line, '}'];
}

/** Writes a source that includes the files. Only under this name does the static analyzer enter them. */
function unifiedSource(files: string[]): string {
  const source = join(scratch, `UnifiedSource-${digest(...files)}.cc`);
  writeFileSync(source, files.flatMap(inclusionOf).join('\n'));
  return source;
}

/** Checks files in one run. If that fails, perhaps only because their names clash, it checks each half. */
async function passClangTidy(files: string[], checks: Map<string, Check>): Promise<boolean> {
  const [first = ''] = files;
  const [own, flags] = tidyArguments(first);
  const isAlone = files.length === 1;
  const source =
    isAlone && !isKernelHeader(first) && !first.startsWith('sdk/libcxx/')
      ? first
      : unifiedSource(files);
  const names = files.join('\n').replace(/[^\w/\n-]/g, '\\$&');
  const filter = `--header-filter=(^|/)(${names.replaceAll('\n', '|')})$`;
  if (!isAlone && isProgram(first)) flags.push(`-iquote${dirname(first)}`);
  if (await succeeds(CLANG_TIDY, [...own, filter, source, '--', ...flags], isAlone)) {
    await recordPassed(files.flatMap((file) => checks.get(file) ?? []));
    return true;
  }
  if (isAlone) return false;
  const half = files.length >> 1;
  const passed = await passClangTidy(files.slice(0, half), checks);
  return (await passClangTidy(files.slice(half), checks)) && passed;
}

/** Files with the same key are checked together, since most of the time goes into their common headers. */
function groupOf(file: string): string {
  if (isKernelHeader(file)) return 'kernel headers';
  const [own, flags] = tidyArguments(file);
  // Unused using-declarations are found only in the main file.
  if (!flags.includes('-xc++') || /^using [\w:]+;/m.test(textOf(file))) return file;
  // Such a program's headers cannot be moved in front of it.
  if (isProgram(file) && /^#(?!include)[^]*^#include/m.test(textOf(file))) return file;
  const folder = /^sdk\/kernel\/\w+\/\w+_test\.cc$/.test(file) ? 'kernel tests' : dirname(file);
  return [folder, isProgram(file), own, flags].join();
}

function lacksHeader(file: string): boolean {
  if (!USES_PORTS.test(file)) return false;
  const args = ['-E', '-o', '/dev/null', ...compilerFlags(file), file];
  return spawnSync(`${toolchain}/llvm/bin/clang`, args).stderr.includes('file not found');
}

function clangTidyJobs(files: string[]): Job[] {
  const sources = files.filter((file) => /\.(c|cc|h)$/.test(file) && !file.endsWith('/probe.cc'));
  const flagsOf = (file: string): string[] => [...tidyArguments(file)[1], '-D__clang_analyzer__'];
  const checks = new Map<string, Check>();
  for (const [file, included] of includedFiles(sources, flagsOf, scratch)) {
    const args = tidyArguments(file).flat();
    checks.set(file, { tool: CLANG_TIDY, args, inputs: ['.clang-tidy', ...included] });
  }
  const unchecked = sources.filter((file) => {
    const check = checks.get(file);
    return check === undefined ? !lacksHeader(file) : !hasPassed(check);
  });
  // The largest start first, so that no core is idle at the end.
  const groups = [...Map.groupBy(unchecked, groupOf).values()].sort((a, b) => b.length - a.length);
  return groups.map((group) => () => passClangTidy(group, checks));
}

/** A script and all that it may source: the scripts whose names it mentions, and so on. */
function sourcedScripts(script: string, candidates: string[]): string[] {
  const found = new Set([script]);
  for (const file of found) {
    const lines =
      textOf(file)
        .match(/(^|[\s;&|(])(\.\s|source[\s=]).*/gm)
        ?.join() ?? '';
    for (const other of candidates) if (lines.includes(basename(other))) found.add(other);
  }
  return [...found];
}

function shellcheckJobs(files: string[]): Job[] {
  const candidates = allFiles().filter(isShellScript);
  const checks = files.filter(isShellScript).map((file) => {
    const configurations = configurationsOf(file, ['.shellcheckrc', 'shellcheckrc']);
    // Without a configuration it follows no `source`, and must not fall back on the user's.
    if (configurations.length === 0)
      return { tool: 'shellcheck', args: ['-fgcc', '--norc', file], inputs: [file] };
    const inputs = [...configurations, ...sourcedScripts(file, candidates)];
    return { tool: 'shellcheck', args: ['-fgcc', file], inputs };
  });
  return checks
    .filter((check) => !hasPassed(check))
    .map((check) => async () => {
      const passed = await succeeds(check.tool, check.args);
      if (passed) await recordPassed([check]);
      return passed;
    });
}

/** Checks the files on all processors. */
async function allPass(files: string[]): Promise<boolean> {
  const python = files.filter((file) => file.endsWith('.py'));
  const go = files.filter((file) => file.endsWith('.go'));
  const queue = [
    ...(go.length > 0 ? [() => succeeds(`${toolchain}/go/bin/gofmt`, ['-d', ...go])] : []),
    ...(python.length > 0 ? [() => succeeds('flake8', ['--extend-ignore=E501', ...python])] : []),
    ...clangTidyJobs(files),
    ...shellcheckJobs(files),
  ].values();
  const workers = Array.from({ length: availableParallelism() }, async () => {
    let passed = true;
    for (const check of queue) passed = (await check()) && passed;
    return passed;
  });
  return (await Promise.all(workers)).every(Boolean);
}

function allFiles(): string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  return execFileSync('git', args, { encoding: 'utf8' }).split('\0').filter(existsSync);
}

function chosenFiles(args: string[]): string[] {
  if (args.length === 0) return allFiles();
  return args[0] === '--changed' ? changes().files.filter(existsSync) : args;
}

const scratch = mkdtempSync(join(tmpdir(), 'backtab-lint-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
// It would be an input that no key has.
delete process.env['SHELLCHECK_OPTS'];
const exempt = new Set(readFileSync(join(import.meta.dirname, 'exempt.txt'), 'utf8').split('\n'));
const chosen = chosenFiles(process.argv.slice(2));
const findings = portabilityFindings(allFiles(), chosen);
for (const finding of findings) console.error(finding);
const checked = chosen.filter((file) => !exempt.has(file) && !lstatSync(file).isSymbolicLink());
process.exitCode = (await allPass(checked)) && findings.length === 0 ? 0 : 1;
