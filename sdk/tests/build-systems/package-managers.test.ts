/** The guide's recipes for vcpkg and Conan, offline, with local packages, and across a change of the toolchain. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assumption } from '../../../tests/support/assumption.ts';
import { root, runOk } from '../../../tests/support/sdk.ts';
import { heading, newest, Project, setups } from './support.ts';

const sources = {
  'answer/CMakeLists.txt': `${heading('CXX')}
add_library(answer answer.cc)
install(FILES answer.h TYPE INCLUDE)
install(TARGETS answer EXPORT answer INCLUDES DESTINATION include)
install(EXPORT answer NAMESPACE answer:: FILE answer-config.cmake DESTINATION share/answer)`,
  'answer/answer.h': 'int answer();',
  'answer/answer.cc': '#include <release.h>\nint answer() { return RELEASE; }',
  'CMakeLists.txt': `${heading('CXX')}
find_package(answer CONFIG REQUIRED)
find_path(header answer.h REQUIRED)
find_library(library answer REQUIRED)
find_path(native lmdb.h)
if(native)
  message(FATAL_ERROR "found \${native}")
endif()
add_executable(app main.cc)
target_link_libraries(app answer::answer)`,
  'main.cc': '#include <answer.h>\n#include <stdio.h>\nint main() { printf("%d", answer()); }',
};

/** Gives the project a toolchain of its own. Each call sets that up with another header. */
function ownToolchain(project: Project): (release: number) => Promise<void> {
  const [from, to] = [join(root, '.toolchain'), project.path('toolchain')];
  mkdirSync(to);
  for (const part of ['bin', 'runtime', 'stamps', 'versions'])
    cpSync(join(from, part), join(to, part), { recursive: true, verbatimSymlinks: true });
  for (const part of ['llvm', 'node', 'sysroot']) symlinkSync(join(from, part), join(to, part));
  project.env['BACKTAB_TOOLCHAIN'] = to;
  return async (release) => {
    project.write({ 'toolchain/runtime/include/release.h': `#define RELEASE ${release}` });
    // The checkout needs a newer CMake than its projects do.
    const env = { ...project.env, PATH: process.env['PATH'] };
    await runOk(join(root, 'backtab'), ['setup', 'toolchain'], { cwd: project.cwd, env });
  };
}

/** Resolves to what the package manager has printed. */
async function followGuide(project: Project, tool: string): Promise<string> {
  rmSync(project.path('build'), { recursive: true, force: true });
  let printed = '';
  project.env['SDK'] = join(root, 'sdk');
  const guide = readFileSync(join(root, 'docs/guide/build-systems.md'), 'utf8');
  for (const [, name, command = ''] of guide.matchAll(/^\| (\w+) \|.*\| `(.*)` \|$/gm)) {
    if (name === tool) printed += (await project.run('sh', '-c', `${command} 2>&1`)).stdout;
  }
  await project.run('cmake', '--build', 'build');
  return printed;
}

/** @param built - matches the tool's message for a package that its cache lacks */
async function checkUpgrade(project: Project, tool: string, built: RegExp): Promise<void> {
  const install = ownToolchain(project);
  for (const [round, release] of [1, 2, 1].entries()) {
    await install(release);
    const printed = await followGuide(project, tool);
    const claim = `${tool} keys its binaries by the toolchain's identity`;
    const message = assumption(claim, 'builder/toolchain/identity.ts');
    assert.equal(await project.outputOf('build/app'), String(release), message);
    assert.equal(built.test(printed), round < 2, printed);
  }
}

test('vcpkg builds a dependency with the triplet, once for each toolchain', async (t) => {
  const helpers = ['vcpkg-cmake', 'vcpkg-cmake-config'];
  const dependencies = helpers.map((name) => ({ name, host: true }));
  const files = {
    'vcpkg.json': '{ "dependencies": ["answer"] }',
    'vcpkg/ports/answer/vcpkg.json': JSON.stringify({ name: 'answer', version: '1', dependencies }),
    'vcpkg/ports/answer/portfile.cmake': `vcpkg_cmake_configure(SOURCE_PATH \${VCPKG_ROOT_DIR}/../answer)
vcpkg_cmake_install()
vcpkg_cmake_config_fixup()
file(REMOVE_RECURSE \${CURRENT_PACKAGES_DIR}/debug/include)
file(TOUCH \${CURRENT_PACKAGES_DIR}/share/answer/copyright)`,
    'vcpkg/vcpkg.disable-metrics': '',
  };
  const project = new Project(t, { ...sources, ...files }, true);
  // vcpkg writes into its root, and would download itself if it were not there.
  for (const part of [
    '.vcpkg-root',
    'LICENSE.txt',
    'scripts',
    'triplets',
    ...helpers.map((name) => `ports/${name}`),
  ])
    cpSync(join(newest, 'share/vcpkg', part), project.path(`vcpkg/${part}`), { recursive: true });
  symlinkSync(join(newest, 'bin/vcpkg'), project.path('vcpkg/vcpkg'));
  Object.assign(project.env, {
    HOME: project.cwd,
    VCPKG_ROOT: project.path('vcpkg'),
    VCPKG_BINARY_SOURCES: `clear;files,${project.path('archives')},readwrite`,
    VCPKG_DISABLE_METRICS: '1',
    VCPKG_FORCE_SYSTEM_BINARIES: '1',
    VCPKG_MAX_CONCURRENCY: '1',
    X_VCPKG_ASSET_SOURCES: 'clear;x-block-origin',
  });
  await checkUpgrade(project, 'vcpkg', /Building answer\b/);
});

test('Conan builds a dependency with the profile, once for each toolchain', async (t) => {
  const files = {
    'conan/remotes.json': '{ "remotes": [] }',
    'conan/settings_user.yml': 'compiler: { gcc: { version: ["16"] } }',
    'conanfile.txt': '[requires]\nanswer/1.0\n[generators]\nCMakeDeps\nCMakeToolchain',
    'answer/conanfile.py': `from conan import ConanFile
from conan.tools.cmake import CMake
class Answer(ConanFile):
    name = "answer"
    version = "1.0"
    settings = "os", "arch", "compiler", "build_type"
    exports_sources = "*"
    generators = "CMakeToolchain", "AutotoolsToolchain"
    def build(self):
        # Other build systems take the compiler from the environment.
        self.run("$CXX $CXXFLAGS -dM -E answer.cc | grep __wasm32__")
        CMake(self).configure()
        CMake(self).build()
    def package(self):
        CMake(self).install()
    def package_info(self):
        self.cpp_info.libs = ["answer"]`,
  };
  const project = new Project(t, { ...sources, ...files }, true);
  project.env['CONAN_HOME'] = project.path('conan');
  await project.run('conan', 'export', 'answer');
  await checkUpgrade(project, 'Conan', /Building from source/);
});

for (const setup of setups.filter(({ isNew }) => !isNew)) {
  test(`ccache compiles again with another toolchain (${setup.name})`, async (t) => {
    const project = new Project(t, {
      'CMakeLists.txt': `${heading('C')}add_library(a STATIC a.c)`,
      'a.c': 'int a;',
    });
    // Like sccache, ccache then ignores the compiler's time.
    Object.assign(project.env, {
      CCACHE_DIR: project.path('ccache'),
      CCACHE_COMPILERCHECK: 'content',
    });
    const install = ownToolchain(project);
    for (const release of [1, 1, 2]) {
      await install(release);
      await project.build(setup, '.', '-DCMAKE_C_COMPILER_LAUNCHER=ccache');
      await project.run('cmake', '--build', 'build', '--target', 'clean');
    }
    const { stdout } = await project.run('ccache', '--print-stats');
    assert.match(stdout, /^cache_miss\t2$/m);
  });
}
