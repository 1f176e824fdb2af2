/** Builds musl and libc++ from Debian's sources, and finds the compiler's builtins. */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { digest } from '../digest.ts';
import { ToolError } from '../errors.ts';
import { outputOf } from '../executables.ts';
import { mallocTuning } from '../malloc-tuning.ts';
import { filesBelow } from '../ports/files.ts';
import { digestOfCode } from '../source-code.ts';
import { openStore } from '../store.ts';
import { together } from '../together.ts';
import { downloadAll, testedFiles } from './debian.ts';
import { oldestLlvm, type Llvm } from './llvm.ts';
import { applyPatches } from './patches.ts';
import { say, textOf, type Steps } from './steps.ts';
import { requirePackageLists } from './system-packages.ts';

/** Raise it when this file makes another sysroot from the same inputs. */
const sysrootVersion = '5';

const musl = { name: 'musl', release: 'sid' };
const tzdata = { name: 'tzdata', release: 'bookworm', isBinary: true };
const binariesOfSid = ['linux-libc-dev', 'wasi-libc', 'emscripten', 'libfast-float-dev'];

/** The packages that the sysroot is made of. */
export const sysrootSources = [
  musl,
  ...binariesOfSid.map((name) => ({ name, release: 'sid', isBinary: true })),
  tzdata,
];

/** The first line of a compiler's `--version`, which names its build. */
export const versionOf = (compiler: string): string =>
  outputOf([compiler, '--version'])?.split('\n')[0] ?? '';

/** The environment of the scripts and the makefile of sdk, which names the tools. */
export function environment({ tools }: Llvm): NodeJS.ProcessEnv {
  const { clang, 'clang++': cxx, 'llvm-ar': ar, 'llvm-nm': nm, 'wasm-ld': ld } = tools;
  const names = { WASM_CC: clang, WASM_CXX: cxx, WASM_AR: ar, WASM_NM: nm, WASM_LD: ld };
  return { ...process.env, ...mallocTuning, ...names };
}

function keyOf(steps: Steps, llvm: Llvm, checksums: readonly string[]): string {
  const sdk = join(steps.root, 'sdk');
  const files = [
    ...filesBelow(join(sdk, 'libc/arch')).map((file) => `libc/arch/${file}`),
    ...filesBelow(join(sdk, 'libcxx/include')).map((file) => `libcxx/include/${file}`),
    ...filesBelow(join(sdk, 'libcxx/src')).map((file) => `libcxx/src/${file}`),
    ...[
      'libc/omitted.txt',
      'libcxx/built_in_zones.h',
      'libcxx/landing_pads.c',
      'libcxx/like-libstdcxx.sh',
      'setup/target.flags',
    ],
    ...['build-musl.sh', 'build-libcxx.sh', 'compile-many.sh'],
  ];
  return digest(
    sysrootVersion,
    versionOf(llvm.tools.clang),
    digestOfCode(sdk, files),
    ...checksums,
  );
}

/**
 * Unpacks musl, Linux's headers, wasi-libc for its description of WASI, emscripten for the sources
 * of libc++ and dlmalloc, fast_float and tzdata. Resolves to their lines in `versions`.
 */
async function unpackLibraries(steps: Steps): Promise<string> {
  const version = await steps.fetch('sysroot/src/musl', musl);
  await applyPatches((await downloadAll(musl))[1], ['cve'], steps.scratch('sysroot/src/musl'));
  const parts = ['--wildcards', '*/system/lib', '*/doc/emscripten/copyright'];
  return `musl: ${version}
Linux headers: ${await steps.fetchSid('linux-libc-dev')}
wasi-libc: ${await steps.fetchSid('wasi-libc')}, for its bindings
emscripten: ${await steps.fetchSid('emscripten', undefined, parts)}, for libc++ and dlmalloc
fast_float: ${await steps.fetchSid('libfast-float-dev')}, for strtod
tzdata: ${await steps.fetch('tzdata', tzdata)}, for <chrono>`;
}

/** Unpacks parts of LLVM's sources of this version, or of the next if Debian has dropped them. */
export async function downloadLlvm(steps: Steps, major: number, patterns: string[]): Promise<void> {
  const tarArgs = ['--wildcards', '--no-wildcards-match-slash', ...patterns];
  const fetch = (version: number): Promise<string> =>
    steps.fetch('llvm', { name: `llvm-toolchain-${version}`, release: 'sid' }, tarArgs);
  await fetch(major).catch(() => fetch(major + 1));
}

/** Builds emscripten's copy of libc++, or else LLVM's own, which is thirty times the download. */
async function buildLibcxx(steps: Steps, llvm: Llvm, emscripten: string): Promise<string> {
  const [script, env] = [join(steps.root, 'sdk/build-libcxx.sh'), environment(llvm)];
  const directories = [steps.scratch('sysroot'), steps.scratch('tzdata/usr/share/zoneinfo')];
  const build = (sources: string): Promise<void> =>
    steps.run('libc++ could not be built', [script, sources, ...directories], { env });
  await build(emscripten).catch(async (error: unknown) => {
    // The locked sources are known to work, and another library must not be stored under their key.
    const request = { name: 'emscripten', release: 'sid', isBinary: true };
    const [{ sha256 }] = await downloadAll(request);
    if (Object.values(testedFiles(request) ?? {}).includes(sha256)) throw error;
    say("downloading LLVM's sources (200 MB), because those of emscripten cannot be used");
    const parts = ['libcxx', 'libcxxabi', 'libunwind', 'libc'].map((name) => `*/${name}`);
    await downloadLlvm(steps, parseInt(llvm.version), ['--exclude=*/test/*', ...parts]);
    await build(steps.scratch('llvm'));
  });
  const header = textOf(steps.scratch('sysroot/include/c++/v1/__config'));
  const [, ...numbers] = /define _LIBCPP_VERSION (\d+)(\d\d)(\d\d)$/m.exec(header) ?? [];
  return numbers.map(Number).join('.');
}

/** Takes wasi-libc's component type of a command, and its bindings for programs that call WASI. */
async function takeWasiBindings(steps: Steps, llvm: Llvm): Promise<void> {
  const [from, to] = [steps.scratch('wasi-libc/usr'), steps.scratch('sysroot')];
  for (const name of ['api', 'wasip2', '__generated_wasip2']) {
    const header = `include/wasm32-wasip2/wasi/${name}.h`;
    fs.cpSync(join(from, header), join(to, header));
  }
  const [libraries, cwd] = [join(from, 'lib/wasm32-wasip2'), join(to, 'src/wasi')];
  const start = new WebAssembly.Module(fs.readFileSync(join(libraries, 'crt1-command.o')));
  const [type] = WebAssembly.Module.customSections(start, 'component-type');
  if (type === undefined) throw new ToolError('wasi-libc has no component type of a command');
  fs.mkdirSync(cwd);
  fs.writeFileSync(join(cwd, 'command.type'), new Uint8Array(type));
  const args = ['x', join(libraries, 'libc.a'), 'wasip2.c.obj', 'wasip2_component_type.o'];
  await steps.run('wasi-libc lacks its bindings', [llvm.tools['llvm-ar'], ...args], { cwd });
  fs.renameSync(join(cwd, 'wasip2.c.obj'), join(cwd, 'wasip2.o'));
}

/** Builds `sysroot` and `versions` in a directory. */
async function buildSysroot(steps: Steps, llvm: Llvm, directory: string): Promise<void> {
  const sources = await unpackLibraries(steps);
  const sysroot = steps.scratch('sysroot');
  // Programs contain parts of these libraries; see sdk/libc/README.md.
  fs.cpSync(join(sysroot, 'src/musl/COPYRIGHT'), join(sysroot, 'share/licenses/musl'));
  for (const name of binariesOfSid) {
    const notice = steps.scratch(name, 'usr/share/doc', name, 'copyright');
    fs.cpSync(notice, join(sysroot, 'share/licenses', name));
  }
  const emscripten = steps.scratch('emscripten/usr/share/emscripten/system/lib');
  fs.cpSync(join(emscripten, 'dlmalloc.c'), join(sysroot, 'src/dlmalloc/dlmalloc.c'));
  const fastFloat = steps.scratch('libfast-float-dev/usr/include/fast_float');
  fs.renameSync(fastFloat, join(sysroot, 'src/fast_float'));
  fs.renameSync(steps.scratch('linux-libc-dev'), join(sysroot, 'src/linux'));
  say('building musl and libc++ (about a minute)');
  const script = join(steps.root, 'sdk/build-musl.sh');
  const buildMusl = (step: string): Promise<void> =>
    steps.run('musl could not be built', [script, sysroot, step], { env: environment(llvm) });
  await buildMusl('headers');
  await takeWasiBindings(steps, llvm);
  const libcxx = buildLibcxx(steps, llvm, emscripten);
  await together<unknown>([buildMusl('library'), libcxx]);
  const versions = `clang: ${versionOf(llvm.tools.clang)}
${sources}
libc++: ${await libcxx}, built with exceptions
`;
  fs.cpSync(sysroot, join(directory, 'sysroot'), { recursive: true, verbatimSymlinks: true });
  fs.writeFileSync(join(directory, 'versions'), versions);
}

const installedKey = (steps: Steps): string =>
  fs.existsSync(steps.path('sysroot/src/musl.a')) ? textOf(steps.path('stamps/sysroot')) : '';

/** Resolves to the sysroot's key in the store, after downloading its sources if it has to be built. */
export async function prepareSysroot(steps: Steps, llvm: Llvm): Promise<string> {
  const installed = installedKey(steps);
  const locked = sysrootSources.flatMap((each) => Object.values(testedFiles(each) ?? {}));
  const key = keyOf(steps, llvm, locked);
  if (key === installed || openStore().find('sysroots', key) !== undefined) return key;
  await steps.once(requirePackageLists);
  if (installed === '') say('downloading the sources of musl and libc++ from Debian (22 MB)');
  const files = (await together(sysrootSources.map(downloadAll))).flat();
  // It differs if the mirror has dropped a file of the lock.
  return keyOf(
    steps,
    llvm,
    files.map(({ sha256 }) => sha256),
  );
}

/** Brings the toolchain's `sysroot` and `versions` up to date, through the store. */
export async function installSysroot(steps: Steps, llvm: Llvm, key: string): Promise<void> {
  if (key === installedKey(steps)) return;
  const entry = await openStore().entry('sysroots', key, (draft) =>
    buildSysroot(steps, llvm, draft),
  );
  steps.remove('stamps/sysroot', 'sysroot', 'versions');
  // The headers have to stay older than the objects in the stored trees of ports.
  await steps.run(
    'the libraries could not be copied',
    ['cp', '-Rp', 'sysroot', 'versions', steps.path()],
    { cwd: entry },
  );
  fs.writeFileSync(steps.path('stamps/sysroot'), key);
}

/** The path of compiler-rt's library for wasm32. conda-forge's clang has none, and gets Debian's. */
export async function findBuiltins(steps: Steps, llvm: Llvm): Promise<string> {
  const major = parseInt(llvm.version);
  const own = join(dirname(dirname(llvm.tools.clang)), `lib/clang/${major}/lib`);
  const [plain, named] = ['libclang_rt.builtins.a', 'libclang_rt.builtins-wasm32.a'];
  const places = [`wasm32-unknown-wasip2/${plain}`, `wasip2/${named}`, `wasi/${named}`];
  const downloaded = steps.path('builtins', plain);
  const found = [...places.map((file) => join(own, file)), downloaded].find(fs.existsSync);
  if (found !== undefined) return found;
  say("downloading the compiler's builtins for WebAssembly from Debian");
  await steps.once(requirePackageLists);
  // They depend on no version of the compiler, and Debian drops old ones.
  const flat = ['--transform=s|.*/||', '--wildcards', `*/wasi/${named}`, '*/copyright'];
  const fetch = (v: number, release: string) =>
    steps.fetch('builtins', { name: `libclang-rt-${v}-dev-wasm32`, release, isBinary: true }, flat);
  const locked = () => fetch(oldestLlvm, 'trixie');
  await (major === oldestLlvm ? locked() : fetch(major, 'sid').catch(locked));
  fs.renameSync(steps.scratch('builtins', named), steps.scratch('builtins', plain));
  steps.commit('builtins');
  return downloaded;
}
