/** Builds musl and libc++ from Debian's sources, and finds the compiler's builtins. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { ToolError } from '../errors.ts';
import { outputOf } from '../executables.ts';
import type { Llvm } from './llvm.ts';
import { say, textOf, type Steps } from './steps.ts';
import { requirePackageLists } from './system-packages.ts';

/** Raise it when libraries that are already installed have to be built again. */
const sysrootVersion = 4;

/** The release of musl that sdk/libc was written for. It uses musl's internal headers. */
const pin = {
  file: 'musl_1.2.6.orig.tar.gz',
  sha256: 'd585fd3b613c66151fc3249e8ed44f77020cb5e6c1e635a616d3f9f82460512a',
};

/** The environment of the scripts and the makefile of sdk, which names the tools. */
export function environment({ tools }: Llvm): NodeJS.ProcessEnv {
  const { clang, 'clang++': cxx, 'llvm-ar': ar, 'llvm-nm': nm, 'wasm-ld': ld } = tools;
  return { ...process.env, WASM_CC: clang, WASM_CXX: cxx, WASM_AR: ar, WASM_NM: nm, WASM_LD: ld };
}

/** What the sysroot is made of. */
function keyOf(steps: Steps, llvm: Llvm): string {
  const folder = join(steps.root, 'sdk/libc/arch');
  const arch = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const input = [...arch.sort(), '../omitted.txt', '../../setup/target.flags']
    .map((name) => join(folder, name))
    .filter((path) => fs.statSync(path).isFile());
  const sum = execFileSync('cksum', { input: input.map(textOf).join(''), encoding: 'utf8' });
  return `${sysrootVersion} ${fs.realpathSync(llvm.tools.clang)} ${sum}`;
}

/** Whether the sysroot was built with this compiler and these sources. */
export function hasSysroot(steps: Steps, llvm: Llvm): boolean {
  const isCurrent = textOf(steps.path('stamps/sysroot')) === keyOf(steps, llvm);
  return isCurrent && fs.existsSync(steps.path('sysroot/src/musl.a'));
}

/**
 * Unpacks musl, Linux's headers, wasi-libc for its description of WASI, and emscripten for the sources
 * of libc++ and dlmalloc. Resolves to their lines in `versions`.
 */
export async function downloadLibraries(steps: Steps): Promise<string> {
  await steps.once(requirePackageLists);
  say('downloading the sources of musl and libc++ from Debian (22 MB)');
  const musl = await steps.fetch('sysroot/src/musl', { name: 'musl', release: 'sid', pin });
  const parts = ['--wildcards', '*/system/lib', '*/doc/emscripten/copyright'];
  return `musl: ${musl}
Linux headers: ${await steps.fetchSid('linux-libc-dev')}
wasi-libc: ${await steps.fetchSid('wasi-libc')}, for its bindings
emscripten: ${await steps.fetchSid('emscripten', undefined, parts)}, for libc++ and dlmalloc`;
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
  say('building libc++ with exceptions (half a minute)');
  const [script, env] = [join(steps.root, 'sdk/build-libcxx.sh'), environment(llvm)];
  const build = (sources: string): Promise<void> =>
    steps.run('libc++ could not be built', [script, sources, steps.scratch('sysroot')], { env });
  await build(emscripten).catch(async () => {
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

/** Builds the toolchain's `sysroot`, and writes `versions`. */
export async function buildSysroot(steps: Steps, llvm: Llvm): Promise<void> {
  const sources = await steps.once(downloadLibraries);
  const sysroot = steps.scratch('sysroot');
  // Programs contain parts of these libraries; see sdk/libc/README.md.
  fs.cpSync(join(sysroot, 'src/musl/COPYRIGHT'), join(sysroot, 'share/licenses/musl'));
  for (const name of ['linux-libc-dev', 'wasi-libc', 'emscripten']) {
    const notice = steps.scratch(name, 'usr/share/doc', name, 'copyright');
    fs.cpSync(notice, join(sysroot, 'share/licenses', name));
  }
  const emscripten = steps.scratch('emscripten/usr/share/emscripten/system/lib');
  fs.cpSync(join(emscripten, 'dlmalloc.c'), join(sysroot, 'src/dlmalloc/dlmalloc.c'));
  fs.renameSync(steps.scratch('linux-libc-dev'), join(sysroot, 'src/linux'));
  say('building musl (a quarter of a minute)');
  const script = join(steps.root, 'sdk/build-musl.sh');
  await steps.run('musl could not be built', [script, sysroot], { env: environment(llvm) });
  await takeWasiBindings(steps, llvm);
  const versions = `clang: ${outputOf([llvm.tools.clang, '--version'])?.split('\n')[0] ?? ''}
${sources}
libc++: ${await buildLibcxx(steps, llvm, emscripten)}, built with exceptions
`;
  steps.commit('sysroot');
  fs.writeFileSync(steps.path('versions'), versions);
  fs.writeFileSync(steps.path('stamps/sysroot'), keyOf(steps, llvm));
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
  const fetch = (v: number) => steps.fetchSid(`libclang-rt-${v}-dev-wasm32`, 'builtins', flat);
  await fetch(major).catch(() => fetch(major + 1).catch(() => fetch(major - 1)));
  fs.renameSync(steps.scratch('builtins', named), steps.scratch('builtins', plain));
  steps.commit('builtins');
  return downloaded;
}
