/** CMake's SHARED and MODULE libraries. */
import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { test } from 'node:test';
import { drivers } from '../../../tests/support/sdk.ts';
import { announces, heading, Project, setups } from './support.ts';

const catches = (word: string): string => `#include <stdio.h>
inline int ${word} = [] { try { throw "${word} "; } catch (const char* s) { return printf("%s", s); } }();`;

/** A diamond of private dependencies below `top`, with a static library on both sides. */
const files = {
  'CMakeLists.txt': `${heading('C CXX')}
include(CheckIPOSupported)
if(CMAKE_INTERPROCEDURAL_OPTIMIZATION)
  check_ipo_supported(LANGUAGES CXX)
endif()
set(BUILD_SHARED_LIBS ON)
set(CMAKE_LINK_DEPENDS_NO_SHARED ON)
add_subdirectory(base)
add_library(util STATIC util.c unused.c)
add_library(whole STATIC whole.c)
add_library(left left.c)
add_library(right right.c)
target_link_libraries(left PRIVATE base util m)
target_link_libraries(right PRIVATE base $<LINK_LIBRARY:WHOLE_ARCHIVE,whole> util)
add_library(top SHARED top.c)
target_link_libraries(top PRIVATE left right)
add_library(twin STATIC top.c)
set_target_properties(twin PROPERTIES OUTPUT_NAME top)
set_target_properties(top base PROPERTIES VERSION 1.2.3 SOVERSION 1)
add_executable(app main.c)
target_link_libraries(app top)
add_library(plugin MODULE plugin.cc)
target_link_libraries(plugin base util)
add_executable(host host.c)
add_dependencies(host plugin)
target_link_options(host PRIVATE LINKER:--dlopen=libplugin.so=$<TARGET_FILE:plugin>)
target_link_libraries(host $<LINK_LIBRARY:WHOLE_ARCHIVE,whole> twin)
install(TARGETS base left right top twin EXPORT sample)
install(EXPORT sample FILE sample-config.cmake DESTINATION lib/cmake/sample)`,
  'base/CMakeLists.txt': 'add_library(base base.cc)',
  'base/base.cc': catches('base'),
  'util.c': `${announces('util')}int util(void) { return 1; }`,
  'unused.c': announces('unused'),
  'whole.c': announces('whole'),
  'left.c': `${announces('left')}int util(void); int side(void) { return util(); }`,
  'right.c': `${announces('right')}int util(void); int side(void) { return util() + 1; }`,
  'top.c': announces('top'),
  'main.c': `${announces('program')}int main(void) { puts("main"); }`,
  'plugin.cc': catches('plugin'),
  'host.c': `#include <dlfcn.h>
#include <stdio.h>
int main(void) { printf("main "); puts(dlopen("./libplugin.so", RTLD_NOW) ? "open" : dlerror()); }`,
  'user/CMakeLists.txt': `${heading('C')}
find_package(sample REQUIRED)
add_executable(app ../main.c)
target_link_libraries(app top)`,
};
const expected = 'base right whole util left top program main\n';

for (const setup of setups) {
  test(`all constructors of shared libraries run in order (${setup.name})`, async (t) => {
    const project = new Project(t, files, setup.isNew);
    const lto = `-DCMAKE_INTERPROCEDURAL_OPTIMIZATION=${String(setup.isNew !== setup.isWrapped)}`;
    await project.build(setup, '.', lto);
    assert.equal(await project.outputOf('build/app'), expected);
    assert.equal(await project.outputOf('build/host'), 'base whole main plugin open\n');
    await project.run('cmake', '--install', 'build', '--strip', '--prefix', project.path('first'));

    project.write({ 'whole.c': announces('changed') });
    await project.run('cmake', '--build', 'build', '--target', 'app');
    assert.equal(await project.outputOf('build/app'), expected.replace('whole', 'changed'));

    rmSync(project.path('build'), { recursive: true });
    renameSync(project.path('first'), project.path('moved here'));
    const names = readdirSync(project.path('moved here/lib')).sort().join(' ');
    assert.equal(names, 'cmake libbase.a libleft.a libright.a libtop.a libtop.so');
    await project.build(setup, 'user', `-DCMAKE_PREFIX_PATH=${project.path('moved here')}`);
    assert.equal(await project.outputOf('user/build/app'), expected);
    await project.run(drivers.cc, 'main.c', '-Lmoved here/lib', '-ltop', '-o', 'plain.wasm');
    assert.equal(await project.outputOf('plain'), expected);
  });
}

for (const setup of setups.filter(({ isWrapped }) => isWrapped)) {
  test(`libraries share only the variables that they do not hide (${setup.name})`, async (t) => {
    const sources = {
      'CMakeLists.txt': `${heading('C')}
add_library(hidden SHARED count.c)
set_target_properties(hidden PROPERTIES C_VISIBILITY_PRESET hidden)
add_library(objects OBJECT count.c)
add_library(one SHARED $<TARGET_OBJECTS:objects>)
add_library(two SHARED count.c)
add_executable(app main.c)
target_link_libraries(app hidden one two)`,
      'count.c': `#include <stdio.h>
int count;
__attribute__((constructor)) static void start(void) { printf("%d", ++count); }`,
      'main.c': '#include <stdio.h>\nextern int count; int main(void) { printf("%d", count); }',
    };
    const project = new Project(t, sources, setup.isNew);
    await project.build(setup, '.');
    assert.equal(await project.outputOf('build/app'), '1212');
  });
}

const tangled = {
  'CMakeLists.txt': `${heading('C')}
add_library(one SHARED one.c)
add_library(my::one ALIAS one)
add_library(two MODULE two.c)
add_library(three STATIC three.c)
add_library(plugin MODULE plugin.c)
target_compile_definitions(two INTERFACE FROM_TWO=1)
add_custom_target(header COMMAND \${CMAKE_COMMAND} -E touch generated.h)
add_dependencies(two header)
target_link_libraries(one PRIVATE two m -L/opt/two/lib)
target_link_options(one PRIVATE -Wl,--export=missing)
target_link_libraries(two PRIVATE "$<$<BOOL:ON>:three;m>")
target_link_libraries(three PRIVATE my::one)
add_subdirectory(old)
add_executable(app main.c)
target_link_libraries(app PRIVATE one plugin)
install(TARGETS one ARCHIVE DESTINATION static COMPONENT development LIBRARY DESTINATION shared)
install(TARGETS two ARCHIVE DESTINATION static)
install(TARGETS plugin LIBRARY DESTINATION plugins)
install(CODE "set(words \\"a;b\\")\nfile(WRITE \\"\\\${CMAKE_INSTALL_PREFIX}/\\\${words}\\" \\"\\")")`,
  // Only with its own policies can this folder link a target to itself.
  'old/CMakeLists.txt': `if(CMAKE_VERSION VERSION_LESS 3.27)
  cmake_minimum_required(VERSION 2.8.12)
  add_library(old STATIC ../plugin.c)
  target_link_libraries(old old)
endif()`,
  'one.c': `#include "build/generated.h"
int two(void); int one(void) { return two() + FROM_TWO; } int base(void) { return 30; }`,
  'two.c': 'int three(void); int two(void) { return three() + 1; }',
  'three.c': 'int base(void); int three(void) { return base() + 1; }',
  'plugin.c': 'int plugin(void) { return 9; }',
  'main.c': `#include <stdio.h>
int one(void), plugin(void);
int main(void) { printf("%d", one() + plugin()); }`,
};

for (const setup of setups.filter(({ isWrapped }) => !isWrapped)) {
  test(`cycles and modules link, and install like static libraries too (${setup.name})`, async (t) => {
    const project = new Project(t, tangled, setup.isNew);
    await project.build(setup, '.', ...(setup.isNew ? [] : ['-Wno-dev']));
    assert.equal(await project.outputOf('build/app'), '42');
    await project.run('cmake', '--install', 'build', '--prefix', project.path('to'));
    const installed = globSync('**/*[.;]*', { cwd: project.path('to') }).sort();
    assert.deepEqual(installed, [
      ...['a;b', 'lib/libplugin.a', 'plugins/libplugin.a'],
      ...['shared/libone.a', 'static/libone.a', 'static/libtwo.a'],
    ]);
  });
}

for (const setup of setups.slice(-1)) {
  test('BACKTAB_SHARED_AS_STATIC builds plain static libraries', async (t) => {
    const project = new Project(t, {
      'CMakeLists.txt': `${heading('C')}
add_library(one SHARED a.c)
add_library(two MODULE a.c)
target_link_libraries(one two)
target_link_libraries(two one)`,
      'a.c': '',
    });
    await project.build(setup, '.', '-DBACKTAB_SHARED_AS_STATIC=ON', '-Wno-dev');
    assert.doesNotMatch(readFileSync(project.path('build/libone.a'), 'latin1'), /backtab\.shared/);
  });
}
