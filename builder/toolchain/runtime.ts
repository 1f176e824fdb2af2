/** Builds the compiler driver, the kernel and the rest of the C library, through the store. */
import * as fs from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { ToolError } from '../errors.ts';
import { thisPlatform } from '../platform.ts';
import { copyFiles, filesBelow } from '../ports/files.ts';
import { digestOfCode } from '../source-code.ts';
import { openStore } from '../store.ts';
import { encoderVersion, link } from './configuration.ts';
import type { Llvm } from './llvm.ts';
import { say, textOf, type Steps } from './steps.ts';
import { environment, versionOf } from './sysroot.ts';
import { hasCommand, requirePackageLists } from './system-packages.ts';

/** The compiler for this machine. */
export const nativeCompiler = thisPlatform().variable('CXX_FOR_BUILD') ?? 'c++';

const NOT_COMPILED = /_test\.cc$|(^|\/)testing\/|\.md$|CMakeLists\.txt$|common_headers|LICENSE/;

/** The parts of the driver that act only on a whole program. */
const LINKS_ONLY =
  /^(common_initializers|component|earlier_objects|failing_calls|placement|system_wasm)\./;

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

/** The directory of sdk/setup/runtime.mk, which compiles only what has changed since its last run. */
function prepareObjects(steps: Steps, compilers: string): string {
  const [sdk, objects] = [join(steps.root, 'sdk'), steps.path('objects')];
  // make cannot see that the sources are another checkout's, or that a compiler was updated.
  const key = `${sdk} ${compilers}`;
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

/** Each part's folder in the toolchain, a file that shows its presence, and its makefile. */
const parts = {
  driver: ['bin', 'backtab-c++', 'setup/runtime.mk'],
  runtime: ['runtime', 'libc.a', 'setup/runtime.mk'],
  'compiler-rt': ['runtime/compiler-rt', 'include', 'compiler-rt/libraries.mk'],
} as const;

/**
 * Brings the toolchain's `bin/backtab-c++` and `runtime` up to date.
 *
 * @param linkSteps the directory of sdk/link, or of its bundle
 */
export async function installRuntime(steps: Steps, llvm: Llvm, linkSteps: string): Promise<void> {
  const sdk = join(steps.root, 'sdk');
  const CXX_FOR_BUILD = hasCommand(nativeCompiler) ? nativeCompiler : llvm.tools['clang++'];
  const native = digest(versionOf(CXX_FOR_BUILD), process.platform, process.arch);
  const sysroot = textOf(steps.path('stamps/sysroot'));
  // The options of a make that runs set-up are not meant for this one.
  const env = { ...environment(llvm), CXX_FOR_BUILD, LINK: linkSteps, MAKEFLAGS: '' };

  async function install(
    part: keyof typeof parts,
    title: string,
    tools: string,
    sources: string[],
  ): Promise<void> {
    const [folder, sign, makefile] = parts[part];
    const make = ['make', '-s', `-j${availableParallelism()}`, '-f', `sdk/${makefile}`];
    const keyOf = (): string =>
      digest(tools, ...sources.map((path) => digestOfPath(join(sdk, path), NOT_COMPILED)));
    const [key, stamp] = [keyOf(), steps.path('stamps', part)];
    if (textOf(stamp) === key && fs.existsSync(steps.path(folder, sign))) return;
    const entry = await openStore().entry(`${part}s`, key, async (draft) => {
      say(`building ${title}`);
      const cwd = prepareObjects(steps, digest(native, sysroot, encoderVersion));
      if (part === 'compiler-rt') await unpackCompilerRt(steps);
      // What fails here fails again below, where its errors are shown once.
      if (part === 'runtime' && !fs.existsSync(join(cwd, 'kernel.pch')))
        await steps.run('', [...make, 'first'], { cwd, env }).catch(String);
      await steps.run(`${title} could not be built`, [...make, part], {
        cwd,
        env,
        stdio: ['ignore', 2, 2],
      });
      if (keyOf() !== key) {
        steps.remove('objects/begun');
        throw new ToolError(`the sources of ${title} changed during the build; try again`);
      }
      copyFiles(join(cwd, 'out', basename(folder)), draft);
    });
    steps.remove(`stamps/${part}`, 'components');
    const files = new Set(copyFiles(entry, steps.path(folder)));
    if (part === 'driver') fs.writeFileSync(steps.path('stamps/compiler'), compilerKey(sdk));
    for (const file of part === 'driver' ? [] : filesBelow(steps.path(folder)))
      if (!files.has(file) && !file.startsWith('compiler-rt/')) steps.remove(join(folder, file));
    fs.writeFileSync(stamp, key);
  }

  const results = await Promise.allSettled([
    install('driver', 'the compiler driver', native, [
      'driver',
      'rewrite',
      'kernel/gate',
      'setup/runtime.mk',
    ]),
    install('runtime', 'the kernel and the runtime library', sysroot + encoderVersion, [
      'kernel',
      'libc',
      'runtime',
      'setup',
      'link/component-type.mjs',
    ]),
    install('compiler-rt', 'the libraries for sanitizers and coverage', sysroot, ['compiler-rt']),
  ]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
