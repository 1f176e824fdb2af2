/** The compilers and the linker that cargo calls, and the environment that names them. */
import * as fs from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { crossDirectory, quote, runnerCommand } from '../cross.ts';
import { digest, digestOfPath } from '../digest.ts';
import { linkerKey } from '../ports/keys.ts';
import { identityFile } from '../toolchain/identity.ts';
import { checkOnce, type Compiler } from '../toolchain/miscompilations.ts';
import { textOf } from '../toolchain/steps.ts';
import { isTestedRust } from '../toolchain/tested-versions.ts';
import { compile, linuxAbi, TARGET, type Compilers, type Rust } from './compiler.ts';
import { llvmGuards } from './guards.ts';
import { useTestedRust } from './remedy.ts';
import { rustSysroot } from './sysroot.ts';

const binaryTool = (toolchain: string, name: string): string =>
  join(toolchain, `bin/wasm32-unknown-linux-musl-${name}`);

/** Compiles what link.sh adds to each program, and the library that rustc.sh adds to the crate psm. */
async function compileSupport({ root, toolchain }: Compilers, directory: string): Promise<void> {
  const object = async (name: string, source: string, ...options: string[]): Promise<string> => {
    const files = [join(root, 'sdk/rust', source), '-o', join(directory, name)];
    await compile(join(toolchain, 'bin/backtab-cc'), ['-c', '-O2', ...options, ...files]);
    return join(directory, name);
  };
  await object('backtrace.o', 'backtrace/host.c');
  await object('language.o', 'language.c');
  const psm = await object('psm.o', 'psm.cc', '-std=c++23');
  await compile(binaryTool(toolchain, 'ar'), ['rcs', join(directory, 'libpsm_s.a'), psm]);
}

/**
 * Writes the scripts into a folder that is named after their text. cargo compiles everything again when
 * the linker's path changes, and so for another standard library, other guards, or another C compiler.
 */
async function writeScripts(compilers: Compilers, cross: string): Promise<string> {
  const { root, toolchain, rust } = compilers;
  const sysroot = await rustSysroot(compilers);
  const script = (body: string, variables: Record<string, string | string[]>): string =>
    [
      '#!/usr/bin/env bash',
      ...Object.entries(variables).map(
        ([name, value]) => `${name}=(${[value].flat().map(quote).join(' ')})`,
      ),
      fs.readFileSync(join(root, 'sdk/rust/bin', body), 'utf8'),
    ].join('\n');
  const ofRust = {
    target: TARGET,
    sysroot,
    is_nightly: /nightly|dev/.test(rust.version) ? 'yes' : '',
    linux_abi: linuxAbi,
    llvm_guards: llvmGuards(toolchain),
    adapt: ['node', join(root, 'build/cli/cargo-adapt.mjs'), JSON.stringify(compilers), sysroot],
  };
  const cc = script('cc.sh', { tool: join(cross, 'bin/backtab-cc') });
  const cxx = script('cc.sh', { tool: join(cross, 'bin/backtab-c++') });
  const scripts = {
    rustc: script('rustc.sh', { ...ofRust, tool: rust.rustc }),
    rustdoc: script('rustc.sh', { ...ofRust, tool: process.env['RUSTDOC'] || 'rustdoc' }),
    'clippy-driver': script('rustc.sh', ofRust),
    'path/cargo-clippy': script('clippy.sh', {}),
    'cargo-for-clippy': script('clippy.sh', {}),
    // rustc and the crate cc guess the syntax of a tool's options from its name.
    'link-clang': script('link.sh', {
      tool: join(toolchain, 'bin/backtab-c++'),
      prefix: join(cross, '../..'),
    }),
    clang: cc,
    'clang++': cxx,
    // sdk/cmake/Platform knows the compilers by these names.
    'backtab-cc': cc,
    'backtab-c++': cxx,
    'toolchain.cmake': fs.readFileSync(join(root, 'sdk/rust/bin/toolchain.cmake'), 'utf8'),
    run: script('run.sh', {}),
  };
  const key = digest(
    ...Object.values(scripts),
    digestOfPath(join(root, 'sdk/rust')),
    textOf(join(toolchain, identityFile)),
  );
  const directory = join(cross, `rust-${key}`);
  if (fs.existsSync(directory)) return directory;
  const draft = fs.mkdtempSync(directory);
  try {
    fs.mkdirSync(join(draft, 'path'));
    for (const [name, text] of Object.entries(scripts))
      fs.writeFileSync(join(draft, name), text, { mode: 0o755 });
    // A build script's configure looks for them by the target's name.
    for (const name of ['ar', 'nm', 'ranlib'])
      fs.symlinkSync(binaryTool(toolchain, name), join(draft, `path/${TARGET}-${name}`));
    await compileSupport(compilers, draft);
    fs.renameSync(draft, directory);
  } catch (error) {
    fs.rmSync(draft, { recursive: true });
    // Another build may have been faster.
    if (!fs.existsSync(directory)) throw error;
  }
  return directory;
}

/** rustc as cargo calls it, through the scripts in a folder. */
export function rustcOf(rust: Rust, scripts: string): Compiler {
  const options = [
    '--edition=2021',
    `--target=${TARGET}`,
    `-Clinker=${join(scripts, 'link-clang')}`,
  ];
  return {
    title: `Rust ${rust.version}`,
    // It may ask apt, which a compiler that has passed can do without.
    get remedy() {
      return useTestedRust(rust);
    },
    commands: { '.rs': [join(scripts, 'rustc'), ...options] },
  };
}

/**
 * The variables with which cargo builds for backtab. Those of build scripts name the target, so that what
 * runs during the build is compiled as usual.
 *
 * @param runner - the command of backtab that runs programs, with its options; empty for the build runner
 * @throws ToolError if the Rust is untested, and gets a known program wrong
 */
export async function cargoEnvironment(
  compilers: Compilers,
  runner: readonly string[],
): Promise<Record<string, string>> {
  const { root, toolchain, rust } = compilers;
  const cross = crossDirectory(root, toolchain);
  const scripts = await writeScripts(compilers, cross);
  if (!isTestedRust(rust)) {
    const stamp = { file: join(scripts, 'checked'), key: rust.identity };
    await checkOnce(root, rustcOf(rust, scripts), stamp);
  }
  const target = TARGET.replaceAll('-', '_');
  const includes = [join(cross, '../../include'), join(toolchain, 'runtime/include')];
  const home = process.env['CARGO_HOME'] || join(homedir(), '.cargo');
  const forBuildScripts = {
    CC: join(scripts, 'clang'),
    CXX: join(scripts, 'clang++'),
    CXXSTDLIB: 'c++',
    AR: binaryTool(toolchain, 'ar'),
    RANLIB: binaryTool(toolchain, 'ranlib'),
    PKG_CONFIG: join(cross, 'bin/pkg-config'),
    PKG_CONFIG_ALLOW_CROSS: '1',
    CMAKE_TOOLCHAIN_FILE: join(scripts, 'toolchain.cmake'),
    // bindgen skips hidden functions, which is WebAssembly's default.
    BINDGEN_EXTRA_CLANG_ARGS: [
      ...['--target=wasm32-wasip2', '-U__wasi__', '-D__linux__', '-D__unix__'],
      ...['-fvisibility=default', `--sysroot=${join(toolchain, 'sysroot')}`],
      ...includes.map((directory) => `-isystem${directory}`),
    ]
      .map(quote)
      .concat(process.env['BINDGEN_EXTRA_CLANG_ARGS'] ?? [])
      .join(' '),
  };
  return {
    ...Object.fromEntries(
      Object.entries(forBuildScripts).map(([name, value]) => [`${name}_${target}`, value]),
    ),
    // cargo prefers the subcommands in its home, unless that is in PATH.
    PATH: [join(scripts, 'path'), process.env['PATH'], join(home, 'bin')].join(':'),
    RUSTC: join(scripts, 'rustc'),
    RUSTDOC: join(scripts, 'rustdoc'),
    CARGO_BUILD_TARGET: TARGET,
    [`CARGO_TARGET_${target.toUpperCase()}_LINKER`]: join(scripts, 'link-clang'),
    [`CARGO_TARGET_${target.toUpperCase()}_RUNNER`]: join(scripts, 'run'),
    // The copy of OpenSSL in the crate openssl-src builds only for the targets that it lists.
    [`${target.toUpperCase()}_OPENSSL_NO_VENDOR`]: '1',
    BACKTAB_RUST_LINK: linkerKey(toolchain) + (runner[0] === 'sim' ? '-simulation' : ''),
    BACKTAB_RUST_RUNNER: runnerCommand(root, runner).map(quote).join(' '),
  };
}
