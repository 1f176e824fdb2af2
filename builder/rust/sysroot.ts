/**
 * Builds Rust's standard library into the store. It calls rustc itself, because cargo's -Zbuild-std
 * builds it again for each project, and needs the crates of all other targets too.
 */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { ToolError } from '../errors.ts';
import { openStore } from '../store.ts';
import { causeIn } from '../toolchain/steps.ts';
import { adaptationKey, adaptBacktrace, adaptedCrate, copySource } from './adapted-crates.ts';
import { CompileError, compileRust, linuxAbi, TARGET, useTestedRust } from './compiler.ts';
import type { Compilers, Rust } from './compiler.ts';
import { isolateCatch, llvmGuards } from './guards.ts';
import { stdDependencies } from './std-dependencies.ts';

interface Crate {
  /** Its folder in rust-src, or the name of its package. */
  readonly source: string;
  /** Crates other than core, separated by spaces. */
  readonly needs?: string;
  readonly features?: string;
  readonly options?: readonly string[];
}

const common = [
  ...['-Zforce-unstable-if-unmarked', '-Cmetadata=std', '-Cextra-filename=-std'],
  ...['-Copt-level=3', '-Ccodegen-units=1'],
];

/** The crates that do not depend on the C library, in the order of compilation. */
const coreCrates: Record<string, Crate> = {
  core: { source: 'core', options: ['--cfg=target_family="wasm"'] },
  compiler_builtins: {
    source: 'compiler-builtins/compiler-builtins',
    features: 'compiler-builtins unstable-intrinsics unmangled-names',
    // Each function is an object of its own, so that it replaces no other of the C library.
    options: ['--cfg=intrinsics_enabled', '-Ccodegen-units=10000'],
  },
  alloc: { source: 'alloc', needs: 'compiler_builtins' },
};

const stdCrates: Record<string, Crate> = {
  libc: { source: 'libc', features: 'rustc-dep-of-std', options: linuxAbi },
  cfg_if: { source: 'cfg-if' },
  unwind: { source: 'unwind', needs: 'libc', options: linuxAbi },
  panic_unwind: { source: 'panic_unwind', needs: 'alloc libc unwind' },
  panic_abort: { source: 'panic_abort', needs: 'libc', options: ['-Cpanic=abort'] },
  hashbrown: {
    source: 'hashbrown',
    needs: 'alloc',
    features: 'nightly rustc-dep-of-std rustc-internal-api',
  },
  std_detect: { source: 'std_detect', needs: 'alloc libc' },
  rustc_demangle: { source: 'rustc-demangle' },
  std: {
    source: 'std',
    needs: 'alloc libc cfg_if unwind panic_unwind hashbrown std_detect rustc_demangle',
    features: 'panic-unwind backtrace',
    options: ['--cfg=backtrace_in_libstd', ...linuxAbi],
  },
  getopts: { source: 'getopts', needs: 'std', options: ['-Copt-level=0'] },
  test: { source: 'test', needs: 'std libc getopts', options: ['-Copt-level=0'] },
  rustc_literal_escaper: { source: 'rustc-literal-escaper', needs: 'std' },
  proc_macro: {
    source: 'proc_macro',
    needs: 'std rustc_literal_escaper',
    options: ['-Copt-level=0'],
  },
};

const librariesOf = (sysroot: string): string => join(sysroot, 'lib/rustlib', TARGET, 'lib');

function editionOf(folder: string): string {
  const manifest = fs.readFileSync(join(folder, 'Cargo.toml'), 'utf8');
  return `--edition=${/^edition = "(\d+)"/m.exec(manifest)?.[1] ?? 2015}`;
}

/** @param folders - the crates that are not taken from rust-src, by their `source` */
async function build(
  rust: Rust,
  sysroot: string,
  crates: Record<string, Crate>,
  folders = new Map<string, string>(),
  guards: readonly string[] = [],
): Promise<void> {
  const all = Object.keys({ ...coreCrates, ...stdCrates });
  const output = librariesOf(sysroot);
  const external = (name: string, as = name): string =>
    `--extern=${as}=${join(output, `lib${name}-std.rlib`)}`;
  for (const [name, { source, needs, features, options = [] }] of Object.entries(crates)) {
    const step = `${all.indexOf(name) + 1}/${all.length}`;
    console.error(`backtab: building std for Rust ${rust.version}, once (${step}): ${name}`);
    const folder = folders.get(source) ?? join(rust.library, source);
    const core = external('core', name === 'libc' ? 'rustc_std_workspace_core' : 'core');
    await compileRust(rust, sysroot, [
      ...[join(folder, 'src/lib.rs'), `--crate-name=${name}`, editionOf(folder)],
      ...['--out-dir', output, ...common, ...guards, ...options],
      `--remap-path-prefix=${folder}=/rustc/library/${source}`,
      ...(name === 'core' ? [] : [core]),
      ...(needs?.split(' ') ?? []).map((each) => external(each)),
      ...(features?.split(' ') ?? []).map((each) => `--cfg=feature="${each}"`),
    ]).catch((error: unknown) => {
      if (!(error instanceof CompileError)) throw error;
      throw unsupported(rust, causeIn(error.message) || name);
    });
  }
}

function unsupported({ version }: Rust, cause: string): ToolError {
  return new ToolError(
    `the standard library of Rust ${version} does not build for backtab (${cause}); ${useTestedRust}`,
  );
}

/** Copies std, which includes the crate backtrace and others by relative paths. @returns its folder */
export function adaptedStd({ root, rust }: Compilers, directory: string): string {
  fs.mkdirSync(directory, { recursive: true });
  for (const name of fs.readdirSync(rust.library)) {
    const place = name === 'std' || name === 'backtrace' ? copySource : fs.symlinkSync;
    place(join(rust.library, name), join(directory, name));
  }
  adaptBacktrace(root, join(directory, 'backtrace/src'));
  if (!isolateCatch(root, join(directory, 'std/src')))
    throw unsupported(rust, 'it catches panics in an unknown way');
  return join(directory, 'std');
}

/** The directory for rustc's `--sysroot`, which is built if the store lacks it. */
export async function rustSysroot(compilers: Compilers): Promise<string> {
  const { root, toolchain, rust } = compilers;
  const target = join(root, 'sdk/rust/target.json');
  const coreKey = digest(rust.identity, digestOfPath(target), JSON.stringify([coreCrates, common]));
  // core takes longest to build and does without these. Its generic code gets them in its users' crates.
  const guards = llvmGuards(toolchain);
  const key = digest(coreKey, adaptationKey(compilers), JSON.stringify(stdCrates), ...guards);
  return await openStore().entry('rust', `std-${key}`, async (sysroot) => {
    const scratch = fs.mkdtempSync(join(sysroot, 'scratch'));
    const std = adaptedStd(compilers, join(scratch, 'library'));
    const folders = await stdDependencies(rust, scratch);
    const core = await openStore().entry('rust', `core-${coreKey}`, (draft) => {
      fs.mkdirSync(librariesOf(draft), { recursive: true });
      fs.copyFileSync(target, join(draft, `${TARGET}.json`));
      return build(rust, draft, coreCrates);
    });
    fs.cpSync(core, sysroot, { recursive: true });

    const [original, libc] = [folders.get('libc') ?? '', join(scratch, 'libc')];
    const source = join(original, 'src');
    copySource(original, libc);
    const repaired = await adaptedCrate(compilers, core, 'libc', source, [editionOf(libc)]);
    copySource(repaired, join(libc, 'src'));
    folders.set('libc', libc).set('std', std);
    await build(rust, sysroot, stdCrates, folders, guards);
    fs.rmSync(scratch, { recursive: true });
  });
}
