/** The commands and settings around the compiler, and the crates that list processors. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { TARGET } from '../../../builder/rust/compiler.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { runOk, temporaryDirectory } from '../../support/sdk.ts';
import { save } from '../../support/watching.ts';
import { CargoProject } from './project.ts';

const project = new CargoProject('tests/languages/rust/workspace');

/** A copy of the package `tool`, with further files. */
function copyOfTool(folder: string, files: Record<string, string>): CargoProject {
  cpSync(join(project.folder, 'tool'), folder, { recursive: true });
  save(folder, files);
  return new CargoProject(folder, { CARGO_TARGET_DIR: join(folder, 'target') });
}

test('check, doc and clippy see the target', (context) => {
  const tool = copyOfTool(temporaryDirectory(context), { 'build.rs': 'fn main() {}' });
  tool.cargo('check --all-targets');
  tool.cargo('doc --lib');
  assert.ok(existsSync(join(tool.target, TARGET, 'doc/tool/fn.architecture.html')));
  assert.match(tool.cargo('clippy -- -Dwarnings', 101), /needless_return/);
});

test('a cdylib is a module for dlopen', async (context) => {
  project.cargo('build -p binding');
  const program = join(temporaryDirectory(context), 'interpreter.wasm');
  const module = `-Wl,--dlopen=${join(project.target, TARGET, 'debug/libbinding.so')}`;
  const source = join(project.folder, 'binding/interpreter.c');
  await runOk(backtabCommand, ['c++', '-xc', source, module, '-o', program]);
  const { stdout } = await runOk(backtabCommand, ['run', '--runtime=node', program]);
  assert.match(stdout, /version 7/);
});

test("cargo's configuration applies, except for other processors", (context) => {
  const tool = copyOfTool(temporaryDirectory(context), {
    '.cargo/config.toml': `env.GREETING = { value = "hello", relative = true }
      build.rustc = ".cargo/compiler"
      build.rustflags = "-C target-cpu=native --codegen=target_cpu=znver3 -Ctarget-feature=+avx2,+simd128"`,
  });
  const script = '#!/bin/sh\necho "$@" >>"$0.log"\nexec rustc "$@"';
  writeFileSync(join(tool.folder, '.cargo/compiler'), script, { mode: 0o755 });
  const output = tool.cargo('run --sim --seed 1');
  assert.ok(output.includes(`${tool.folder}/hello, wasm64`), output);
  assert.doesNotMatch(output, /warning|not a recognized/);
  assert.match(readFileSync(join(tool.folder, '.cargo/compiler.log'), 'utf8'), /=\+simd128/);
});

test("simulated tests have their package's files and programs, and obey --jobs", () => {
  const output = project.cargo('test -p tool --test package --sim --seeds 2 --no-save --jobs 1');
  assert.match(output, /ok\. 2 passed[^]*2 seeds passed[^]*on 1 thread/);
  assert.match(project.cargo('test -p tool --doc --sim --seeds 1 --no-save'), /ok\. 1 passed/);
});

test("stacker grows the stack, and an overflow names Rust's remedy", () => {
  project.cargo('run -p deep');
  assert.match(project.cargo('run -p deep main', 139), /main thread; RUSTFLAGS=-Clink-arg=-Wl,/);
});

test("a thread's overflow is reported by Rust's handler as on Linux, and else with the remedy", (context) => {
  const report = /has overflowed its stack\nfatal runtime error: stack overflow/;
  assert.match(project.cargo('run -p deep thread', 134), report);
  const unhandled = copyOfTool(temporaryDirectory(context), {
    'src/main.rs': `
      unsafe extern "C" { fn signal(number: i32, handler: usize) -> usize; }
      const SIGSEGV: i32 = 11;
      const SIG_DFL: usize = 0;
      fn descend(frame: [u8; 500]) { if frame[0] > 0 { descend(std::hint::black_box(frame)) } }
      fn main() {
          unsafe { signal(SIGSEGV, SIG_DFL) };
          std::thread::spawn(|| descend([1; 500])).join().unwrap();
      }`,
  });
  assert.match(unhandled.cargo('run --bin tool', 139), /; RUST_MIN_STACK or thread::Builder/);
});

test("the published jemalloc-sys's refusal of wasm32 is lifted, also after a native build", (context) => {
  const crate = copyOfTool(temporaryDirectory(context), {
    'Cargo.toml': '[package]\nname = "tikv-jemalloc-sys"\nedition = "2021"\n',
    'build.rs':
      'fn main() { assert!(!std::env::var("TARGET").unwrap().contains(include!("src/env.rs"))) }',
    'src/env.rs': '"wasm32"',
  });
  crate.nativeCargo('check --lib');
  crate.cargo('check --lib');
  assert.doesNotMatch(crate.cargo('check --lib'), /Compiling/);
});

test('jemalloc allocates and counts, also in the simulator', () => {
  project.cargo('run -p heap');
  project.cargo('run -p heap --sim --seeds 3 --no-save');
});
