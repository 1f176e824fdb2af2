/** Finds the user's Rust, and runs it for backtab's target. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { outputOf } from '../executables.ts';
import { supportedRust } from '../toolchain/tested-versions.ts';

/** The name of sdk/rust/target.json, and of the folder in which cargo puts programs. */
export const TARGET = 'wasm32-backtab-linux-musl';

/** The remedy for a Rust that does not work. */
export const useTestedRust = `use a Rust from 1.${supportedRust.oldest} to 1.${supportedRust.newest}, or update backtab`;

/** The options for crates that describe Linux's ABI, which sdk/libc shares with 32-bit RISC-V. */
export const linuxAbi = ['-Aexplicit_builtin_cfgs_in_flags', '--cfg=target_arch="riscv32"'];

/** An installation of Rust. */
export interface Rust {
  readonly rustc: string;
  /** Such as `1.96.0`. */
  readonly version: string;
  /** Tells this compiler from all others. */
  readonly identity: string;
  /** The source of the standard library. */
  readonly library: string;
}

/** What compiles for the target. */
export interface Compilers {
  /** The checkout, or the directory of the package `backtab`. */
  readonly root: string;
  readonly toolchain: string;
  readonly rust: Rust;
}

/**
 * The Rust that cargo would use in this directory.
 *
 * @throws ToolError if it is missing, too old or incomplete
 */
export function findRust(): Rust {
  const rustc = process.env['RUSTC'] || 'rustc';
  // rustup would otherwise download a missing toolchain, with nothing on the screen.
  const env = { ...process.env, RUSTUP_AUTO_INSTALL: '0' };
  const asked = spawnSync(rustc, ['-vV'], { env, encoding: 'utf8', windowsHide: true });
  const [, missing] = /toolchain '(.*?)'.* is not install/.exec(asked.stderr) ?? [];
  if (missing !== undefined) {
    throw new ToolError(
      `the Rust toolchain ${missing} is not installed; run rustup toolchain install ${missing} --component rust-src`,
    );
  }
  const identity = asked.status === 0 ? asked.stdout.trim() : '';
  const [, version, minor] = /^release: (1\.(\d+)\S*)/m.exec(identity) ?? [];
  const wanted = `1.${supportedRust.oldest} or newer`;
  if (version === undefined) {
    throw new ToolError(
      `${rustc} is missing or does not run; install Rust ${wanted} with rustup or from conda-forge`,
    );
  }
  const home = outputOf([rustc, '--print', 'sysroot']) ?? '';
  const isConda = existsSync(join(home, 'conda-meta'));
  const isRustup = existsSync(join(home, 'lib/rustlib/multirust-config.toml'));
  const remedy = (conda: string, rustup: string, other: string): string =>
    isConda ? `run conda install -p "${home}" -c conda-forge ${conda}` : isRustup ? rustup : other;
  if (Number(minor) < supportedRust.oldest) {
    const update = remedy(
      `"rust>=1.${supportedRust.oldest}" rust-src`,
      'run rustup update stable, and then backtab cargo +stable',
      'install it with rustup or from conda-forge',
    );
    throw new ToolError(`Rust ${version} is too old, since backtab needs ${wanted}; ${update}`);
  }
  const library = join(home, 'lib/rustlib/src/rust/library');
  if (!existsSync(join(library, 'std/src/lib.rs'))) {
    const chosen = process.env['RUSTUP_TOOLCHAIN'];
    const install = remedy(
      `rust-src=${version}`,
      `run rustup component add rust-src${chosen ? ` --toolchain ${chosen}` : ''}`,
      "install your system's package rust-src",
    );
    throw new ToolError(`Rust ${version} lacks the source of its standard library; ${install}`);
  }
  return { rustc, version, identity, library: realpathSync(library) };
}

/** A compiler has refused its input. The message is its standard error. */
export class CompileError extends Error {}

/** Resolves to a compiler's standard output, or rejects with a {@link CompileError}. */
export function compile(program: string, args: readonly string[]): Promise<string> {
  // The descriptors of a job server do not reach a child of Node.js.
  const withoutJobServer = { CARGO_MAKEFLAGS: '', MAKEFLAGS: '' };
  const env = { ...process.env, ...withoutJobServer, RUSTC_BOOTSTRAP: '1', STD_ENV_ARCH: 'wasm64' };
  return new Promise((resolve, reject) => {
    execFile(program, args, { env, maxBuffer: Infinity }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else if (typeof error.code === 'number') reject(new CompileError(stderr));
      else reject(new ToolError(`${program} failed with ${error.signal ?? error.code}; try again`));
    });
  });
}

/** Compiles a library for the target. */
export function compileRust(rust: Rust, sysroot: string, args: readonly string[]): Promise<string> {
  return compile(rust.rustc, [
    ...['-Zunstable-options', '--sysroot', sysroot, '--target', join(sysroot, `${TARGET}.json`)],
    '--crate-type=rlib',
    ...['--cap-lints=allow', '--error-format=short', '-Csymbol-mangling-version=v0', ...args],
  ]);
}
