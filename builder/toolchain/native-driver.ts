/** Builds the compiler driver for this machine. It needs no other part of the toolchain. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digest } from '../digest.ts';
import { thisPlatform } from '../platform.ts';
import { filesBelow } from '../ports/files.ts';
import { digestOfCode } from '../source-code.ts';
import { installPart, NOT_COMPILED } from './built-part.ts';
import type { Llvm } from './llvm.ts';
import type { Steps } from './steps.ts';
import { environment, versionOf } from './sysroot.ts';
import { hasCommand } from './system-packages.ts';

/** The compiler for this machine. */
export const nativeCompiler = thisPlatform().variable('CXX_FOR_BUILD') ?? 'c++';

const FLAGS = ['-std=c++23', '-O1', '-Wall', '-Wextra', '-fno-exceptions', '-fno-rtti', '-I.'];

/** The parts of the driver that act only on a whole program. */
const LINKS_ONLY =
  /^(common_initializers|component|earlier_objects|failing_calls|input_order|placement|system_wasm)\./;

/** The parts of the rewriter that the driver also uses for objects. */
const ALSO_COMPILES =
  /^((access_points|passes|skipped_cleanups)\.h|(call_records|module_reader|module_writer|text)\.)/;

/** A digest of the driver's code that decides what is in an object, for the keys of ports. */
export function compilerKey(sdk: string): string {
  const own = filesBelow(join(sdk, 'driver')).filter(
    (file) => /\.(cc|h)$/.test(file) && !NOT_COMPILED.test(file) && !LINKS_ONLY.test(file),
  );
  const shared = filesBelow(join(sdk, 'rewrite')).filter((file) => ALSO_COMPILES.test(file));
  return digestOfCode(sdk, [
    ...own.map((file) => `driver/${file}`),
    ...shared.map((file) => `rewrite/${file}`),
  ]);
}

/** Brings the toolchain's `bin/backtab-c++` up to date. */
export function installDriver(steps: Steps, llvm: Llvm): Promise<void> {
  const sdk = join(steps.root, 'sdk');
  const compiler = hasCommand(nativeCompiler) ? nativeCompiler : llvm.tools['clang++'];
  return installPart(steps, {
    name: 'driver',
    title: 'the compiler driver',
    folder: 'bin',
    sign: 'backtab-c++',
    tools: digest(versionOf(compiler), process.platform, process.arch, ...FLAGS),
    sources: ['driver', 'rewrite', 'kernel/gate'],
    async build(directory) {
      // As one file, since most of the time goes into the standard headers.
      const source = steps.scratch('driver.cc');
      const files = ['driver', 'rewrite']
        .flatMap((folder) => filesBelow(join(sdk, folder)).map((file) => `${folder}/${file}`))
        .filter((file) => file.endsWith('.cc') && !NOT_COMPILED.test(file));
      writeFileSync(source, files.map((file) => `#include "${file}"\n`).join(''));
      await steps.run(
        'the compiler driver could not be built',
        [compiler, ...FLAGS, source, '-o', join(directory, 'backtab-c++')],
        { cwd: sdk, env: environment(llvm), stdio: ['ignore', 2, 2] },
      );
    },
    finish() {
      steps.remove('components');
      writeFileSync(steps.path('stamps/compiler'), compilerKey(sdk));
    },
  });
}
