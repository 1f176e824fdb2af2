/**
 * Runs clang-tidy on C and C++ files, shellcheck on shell scripts and flake8 on Python, except those in exempt.txt.
 *
 *     node tools/lint/sources.ts [FILE…]      by default, all files of the checkout
 *     node tools/lint/sources.ts --changed    those that differ from the upstream branch, or from HEAD
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const toolchain = process.env['BACKTAB_TOOLCHAIN'] ?? '.toolchain';
/** Has a file for each source that clang-tidy has passed, so that `make check` repeats none. */
const PASSED = 'build/lint';

/** Folders whose C and C++ files may need the headers of a port that is not built. */
const USES_PORTS = /^(ports|tests\/package\/minimal)\//;

function targetFlags(): string[] {
  const lines = readFileSync('sdk/setup/target.flags', 'utf8').split('\n');
  return [...lines.filter((line) => line.startsWith('-')), `--sysroot=${toolchain}/sysroot`];
}

/** As in sdk/setup/runtime.mk, for the files that compile only to WebAssembly. */
function wasmFlags(file: string): string[] {
  const sysroot = `${toolchain}/sysroot`;
  const target = [...targetFlags(), '-mgc'];
  if (file.endsWith('.cc') || file.startsWith('sdk/kernel/')) {
    const directories = [`${sysroot}/include/c++/v1`, `${toolchain}/objects`];
    return [
      ...target,
      '-xc++',
      '-std=c++20',
      '-Isdk/kernel',
      ...directories.map((path) => `-isystem${path}`),
    ];
  }
  const musl = ['arch/generic', 'src/include', 'src/internal', '.'];
  const directories = [
    `${toolchain}/runtime/include`,
    `${toolchain}/objects`,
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
    '-std=gnu17',
    '-D_XOPEN_SOURCE=700',
    ...directories.map((path) => `-isystem${path}`),
    ...context.flatMap((header) => ['-include', header]),
  ];
}

/** The flags that a file is compiled with, as far as they matter for reading it. */
function compilerFlags(file: string): string[] {
  if (file.startsWith('sdk/tests/libc/')) return targetFlags();
  if (file === 'sdk/tests/programs/wasi_libc.c') {
    return [...targetFlags(), '-D_GNU_SOURCE', `-isystem${toolchain}/runtime/include`];
  }
  if (
    /^sdk\/(libc\/|runtime\/|kernel\/host\/|kernel\/shared\/entry)/.test(file) &&
    !file.endsWith('_test.cc')
  ) {
    return wasmFlags(file);
  }
  const language = file.endsWith('.c') ? ['-D_GNU_SOURCE'] : ['-xc++', '-std=c++20'];
  // sdk/cross/running.sh defines these paths.
  if (file.startsWith('sdk/cross/')) language.push('-DHOOK="h"', '-DCLIENT="c"', '-DRUNNER="r"');
  // The machine's ffi.h must find our target's header.
  if (file.startsWith('ports/libffi/')) language.push('-Iports/libffi');
  // A port's own programs see the libraries of its build.
  const port = /^ports\/[^/]+\//.exec(file)?.[0] ?? '';
  const prefix = [`${port}prefix/include`, `${port}library/include`];
  const libraries = ['llhttp', 'mbedtls/include', ...prefix].map(
    (path) => `-isystem${toolchain}/${path}`,
  );
  const own = ['.', 'sdk/kernel', 'sdk/libc/assertions/include', 'tests/conformance'];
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

/** The arguments that make clang precompile a file's standard headers; none where that saves no time. */
function standardHeaders(file: string, flags: string[]): string[] {
  const isTest = file.endsWith('_test.cc');
  if (!isTest && !/^sdk\/kernel\/.*\.cc$/.test(file)) return [];
  const included = isTest ? ['-include', 'gtest/gtest.h'] : [];
  return [...flags, ...included, '-xc++-header', 'sdk/setup/kernel_headers.h'];
}

/** By the arguments that make it: a precompiled header, or nothing if one file has needed it so far. */
const precompiled = new Map<string, string | undefined>();

/** Flags that spare clang-tidy the standard headers, which are half of its work. */
function precompiledHeaders(file: string, flags: string[]): string[] {
  const args = standardHeaders(file, flags);
  const key = args.join(' ');
  if (args.length === 0 || !precompiled.has(key)) {
    precompiled.set(key, undefined);
    return [];
  }
  let output = precompiled.get(key);
  if (output === undefined) {
    output = join(scratch, `${digest(key)}.pch`);
    args.push('-fpch-instantiate-templates', '-o', output);
    execFileSync(`${toolchain}/llvm/bin/clang`, args);
    precompiled.set(key, output);
  }
  return ['-include-pch', output];
}

function digest(...parts: (string | Uint8Array)[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest('hex');
}

function isKernelHeader(file: string): boolean {
  return /^sdk\/kernel\/(?!testing\/).*\.h$/.test(file);
}

/** How clang-tidy is run on a file: its own arguments, and the compiler's. */
function tidyArguments(file: string): [own: string[], flags: string[]] {
  const off: string[] = [];
  // System calls and closures pass addresses as integers.
  if (/^(sdk\/(libc|kernel|tests\/libc)|ports\/libffi)\//.test(file)) {
    off.push('-performance-no-int-to-ptr');
  }
  // dlmalloc computes an offset from a null pointer.
  if (file === 'sdk/libc/malloc/allocator.c') off.push('-clang-analyzer-core.NullPointerArithm');
  // Unit tests run under the sanitizers, and GoogleTest's macros are most of the paths to analyze.
  if (file.endsWith('_test.cc')) off.push('-clang-analyzer-*');
  return [
    ['--quiet', '--config-file=.clang-tidy', `--checks=${off.join()}`],
    isKernelHeader(file) ? wasmFlags(file) : compilerFlags(file),
  ];
}

function stampOf(file: string): string {
  const inputs = ['.clang-tidy', file].map((input) => readFileSync(input));
  return join(PASSED, digest(file, tidyArguments(file).join('\0'), ...inputs));
}

/** Writes a source that includes the files. Only under this name does the static analyzer enter them. */
function unifiedSource(files: string[]): string {
  const source = join(scratch, `UnifiedSource-${digest(...files)}.cc`);
  const lines = files.map((file) => `#include "${resolve(file)}"  // NOLINT\n`);
  writeFileSync(source, lines.join(''));
  return source;
}

/** Checks files in one run. If that fails, perhaps only because their names clash, it checks each half. */
async function passClangTidy(files: string[]): Promise<boolean> {
  const [first = ''] = files;
  const [own, flags] = tidyArguments(first);
  const isAlone = files.length === 1;
  const source = isAlone && !isKernelHeader(first) ? first : unifiedSource(files);
  const names = files.join('\n').replace(/[^\w/\n-]/g, '\\$&');
  const filter = `--header-filter=(^|/)(${names.replaceAll('\n', '|')})$`;
  const args = [...own, filter, source, '--', ...flags, ...precompiledHeaders(first, flags)];
  if (await succeeds(`${toolchain}/llvm/bin/clang-tidy`, args, isAlone)) {
    for (const file of files) writeFileSync(stampOf(file), '');
    return true;
  }
  if (isAlone) return false;
  const half = files.length >> 1;
  const passed = await passClangTidy(files.slice(0, half));
  return (await passClangTidy(files.slice(half))) && passed;
}

/** Files with the same key are checked together, since most of the time goes into their common headers. */
function groupOf(file: string): string {
  if (isKernelHeader(file)) return 'kernel headers';
  const [own, flags] = tidyArguments(file);
  const isProgram = file.endsWith('_test.cc') || /\bmain\(/.test(readFileSync(file, 'latin1'));
  return isProgram || !flags.includes('-xc++') ? file : [dirname(file), own, flags].join();
}

function isShellScript(file: string): boolean {
  return file.endsWith('.sh') || /^#!.*\b(ba|da)?sh\b/.test(readFileSync(file, 'latin1'));
}

function lacksHeader(file: string): boolean {
  if (!USES_PORTS.test(file)) return false;
  const args = ['-E', '-o', '/dev/null', ...compilerFlags(file), file];
  return spawnSync(`${toolchain}/llvm/bin/clang`, args).stderr.includes('file not found');
}

function needsClangTidy(file: string): boolean {
  if (!/\.(c|cc|h)$/.test(file) || file.endsWith('/probe.cc')) return false;
  return !existsSync(stampOf(file)) && !lacksHeader(file);
}

/** Checks the files on all processors. */
async function allPass(files: string[]): Promise<boolean> {
  const groups = [...Map.groupBy(files.filter(needsClangTidy), groupOf).values()];
  const python = files.filter((file) => file.endsWith('.py'));
  const queue = [
    ...(python.length > 0 ? [() => succeeds('flake8', ['--extend-ignore=E501', ...python])] : []),
    ...groups.map((group) => () => passClangTidy(group)),
    ...files.filter(isShellScript).map((file) => () => succeeds('shellcheck', ['-fgcc', file])),
  ].values();
  const workers = Array.from({ length: availableParallelism() }, async () => {
    let passed = true;
    for (const check of queue) passed = (await check()) && passed;
    return passed;
  });
  return (await Promise.all(workers)).every(Boolean);
}

function listFiles(command: string, ...args: string[]): string[] {
  const printed = execFileSync('git', [command, '-z', ...args], { encoding: 'utf8' });
  return printed.split('\0').filter(existsSync);
}

const untrackedFiles = (): string[] => listFiles('ls-files', '--others', '--exclude-standard');

function changedFiles(): string[] {
  const fork = spawnSync('git', ['merge-base', 'HEAD', '@{upstream}'], { encoding: 'utf8' });
  const base = fork.status === 0 ? fork.stdout.trim() : 'HEAD';
  return [...listFiles('diff', '--name-only', base), ...untrackedFiles()];
}

function chosenFiles(args: string[]): string[] {
  if (args.length === 0) return [...listFiles('ls-files'), ...untrackedFiles()];
  return args[0] === '--changed' ? changedFiles() : args;
}

const scratch = mkdtempSync(join(tmpdir(), 'backtab-lint-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
mkdirSync(PASSED, { recursive: true });
const exempt = new Set(readFileSync(join(import.meta.dirname, 'exempt.txt'), 'utf8').split('\n'));
const checked = chosenFiles(process.argv.slice(2)).filter(
  (file) => !exempt.has(file) && !lstatSync(file).isSymbolicLink(),
);
process.exitCode = (await allPass(checked)) ? 0 : 1;
