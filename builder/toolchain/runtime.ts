/** Builds the kernel, the rest of the C library and compiler-rt on an installed sysroot. */
import * as fs from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { copyFiles, filesBelow } from '../ports/files.ts';
import { installPart, type BuiltPart } from './built-part.ts';
import { encoderVersion, link } from './configuration.ts';
import type { Llvm } from './llvm.ts';
import { textOf, type Steps } from './steps.ts';
import { environment } from './sysroot.ts';
import { requirePackageLists } from './system-packages.ts';

const sysrootKey = (steps: Steps): string => textOf(steps.path('stamps/sysroot'));

/** The directory of sdk/setup/runtime.mk, which compiles only what has changed since its last run. */
function prepareObjects(steps: Steps): string {
  const [sdk, objects] = [join(steps.root, 'sdk'), steps.path('objects')];
  // make cannot see that the sources are another checkout's, or that a compiler was updated.
  const key = `${sdk} ${sysrootKey(steps)} ${encoderVersion}`;
  if (textOf(join(objects, 'begun')) !== key) {
    steps.remove('objects');
    fs.mkdirSync(objects);
    link('../sysroot', join(objects, 'sysroot'));
    link(sdk, join(objects, 'sdk'));
    fs.writeFileSync(join(objects, 'begun'), key);
  }
  return objects;
}

/** Puts emscripten's port of LLVM's compiler-rt among the objects. */
async function unpackCompilerRt(steps: Steps): Promise<void> {
  const place = steps.path('objects/compiler-rt');
  if (fs.existsSync(place)) return;
  const unpacked = steps.scratch('emscripten/usr/share/emscripten/system/lib/compiler-rt');
  // It is there if this run has built the sysroot.
  if (!fs.existsSync(unpacked)) {
    await steps.once(requirePackageLists);
    await steps.fetchSid('emscripten', undefined, ['--wildcards', '*/system/lib/compiler-rt']);
  }
  fs.renameSync(unpacked, place);
}

/** The command and the options that run a makefile of sdk/ among the objects. */
function makeCommand(steps: Steps, llvm: Llvm, makefile: string, variables?: NodeJS.ProcessEnv) {
  return {
    make: ['make', '-s', `-j${availableParallelism()}`, '-f', `sdk/${makefile}`],
    cwd: prepareObjects(steps),
    // The options of a make that runs set-up are not meant for this one.
    env: { ...environment(llvm), ...variables, MAKEFLAGS: '' },
  };
}

/** Removes what an earlier version has left in a folder of the toolchain, apart from compiler-rt. */
function keepOnly(steps: Steps, folder: string, files: readonly string[]): void {
  for (const file of filesBelow(steps.path(folder)))
    if (!files.includes(file) && !file.startsWith('compiler-rt/')) steps.remove(join(folder, file));
}

/**
 * Brings the toolchain's `runtime` up to date.
 *
 * @param linkSteps the directory of sdk/link, or of its bundle
 */
export function installRuntime(steps: Steps, llvm: Llvm, linkSteps: string): Promise<void> {
  const title = 'the kernel and the runtime library';
  return installPart(steps, {
    name: 'runtime',
    title,
    folder: 'runtime',
    sign: 'libc.a',
    tools: sysrootKey(steps) + encoderVersion,
    sources: ['kernel', 'libc', 'runtime', 'setup', 'link/component-type.mjs'],
    async build(directory) {
      const { make, ...options } = makeCommand(steps, llvm, 'setup/runtime.mk', {
        LINK: linkSteps,
      });
      // What fails here fails again below, where its errors are shown once.
      if (!fs.existsSync(join(options.cwd, 'kernel.pch')))
        await steps.run('', [...make, 'first'], options).catch(String);
      await steps.run(`${title} could not be built`, [...make, 'runtime'], {
        ...options,
        stdio: ['ignore', 2, 2],
      });
      copyFiles(join(options.cwd, 'out/runtime'), directory);
    },
    finish(files) {
      steps.remove('components');
      keepOnly(steps, 'runtime', files);
    },
  });
}

/** A target of sdk/compiler-rt/libraries.mk. All of them have the same inputs and the same folder. */
function ofCompilerRt(
  steps: Steps,
  llvm: Llvm,
  part: Pick<BuiltPart, 'name' | 'title' | 'sign'>,
): BuiltPart {
  return {
    ...part,
    folder: 'runtime/compiler-rt',
    tools: sysrootKey(steps),
    sources: ['compiler-rt'],
    async build(directory) {
      const { make, ...options } = makeCommand(steps, llvm, 'compiler-rt/libraries.mk');
      await unpackCompilerRt(steps);
      await steps.run(`${part.title} could not be built`, [...make, part.name], {
        ...options,
        stdio: ['ignore', 2, 2],
      });
      copyFiles(join(options.cwd, 'out', part.name), directory);
    },
  };
}

/**
 * Installs compiler-rt's headers and its library for coverage, which every link names. If they were
 * outdated, so are the sanitizers' libraries, and those are removed.
 */
export function installCompilerRt(steps: Steps, llvm: Llvm): Promise<void> {
  const title = 'the library for coverage';
  const part = ofCompilerRt(steps, llvm, { name: 'compiler-rt', title, sign: 'include' });
  return installPart(steps, { ...part, finish: (files) => keepOnly(steps, part.folder, files) });
}

/** Adds libasan.a and libubsan.a, after {@link installCompilerRt}. */
export function installSanitizers(steps: Steps, llvm: Llvm): Promise<void> {
  const title = "the sanitizers' libraries";
  return installPart(
    steps,
    ofCompilerRt(steps, llvm, { name: 'sanitizer', title, sign: 'libubsan.a' }),
  );
}
