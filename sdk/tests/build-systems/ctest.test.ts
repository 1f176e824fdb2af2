/** Projects whose tests and scripts know a program by its name on Linux. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../../tests/support/sdk.ts';
import { heading, Project, setups } from './support.ts';

const source = `#include <omp.h>
#include <stdio.h>
int main(int argc, char **argv) {
  int sum = 0;
#pragma omp parallel for reduction(+ : sum)
  for (int i = 0; i < argc; i++) sum += 10;
  printf("sum %d\\n", sum);
}`;

for (const setup of setups) {
  test(`ctest finds a program in every form of add_test (${setup.name})`, async (t) => {
    const lists = `find_package(OpenMP REQUIRED)
add_executable(sum ../sum.c)
target_link_libraries(sum OpenMP::OpenMP_C)
add_test(short sum "" "a;b")
add_test(path \${CMAKE_CURRENT_BINARY_DIR}/sum 1 2)
add_test(suffix sum.wasm 1 2)
add_executable(apart ../sum.c)
set_target_properties(apart PROPERTIES RUNTIME_OUTPUT_DIRECTORY bin)
target_link_libraries(apart OpenMP::OpenMP_C)
add_test(NAME elsewhere COMMAND ./apart 1 2 WORKING_DIRECTORY \${CMAKE_CURRENT_BINARY_DIR}/bin)
add_test(NAME target COMMAND sum 1 2)
add_test(NAME file COMMAND $<TARGET_FILE:sum> 1 2)
${setup.isWrapped ? 'add_test(script sh -c "./sum 1 2")' : ''}
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(\${tests} PROPERTIES PASS_REGULAR_EXPRESSION "sum 30")`;
    const files = {
      'CMakeLists.txt': `${heading('C')}enable_testing()\nadd_subdirectory(tests)`,
      'tests/CMakeLists.txt': lists,
      'sum.c': source,
    };
    const project = new Project(t, files, setup.isNew);
    await project.build(setup, '.');
    const passed = new RegExp(`0 tests failed out of ${setup.isWrapped ? 7 : 6}|passed out of`);
    assert.match((await project.run('ctest', '--test-dir', 'build')).stdout, passed);
    const wrapped = ['env', 'ctest', '--test-dir', 'build/tests'];
    assert.match((await project.run(join(root, 'backtab'), ...wrapped)).stdout, passed);
  });
}

for (const setup of setups.filter(({ isWrapped, isNew }) => isWrapped && !isNew)) {
  test("a project's own file keeps a program's name without .wasm", async (t) => {
    const lists = `${heading('C')}enable_testing()
foreach(name scripted copied)
  add_executable(\${name} main.c)
endforeach()
file(GENERATE OUTPUT scripted CONTENT "#!/bin/sh\\n" FILE_PERMISSIONS OWNER_READ OWNER_EXECUTE)
add_custom_command(TARGET copied POST_BUILD COMMAND cp copied.wasm copied)
add_test(script scripted)`;
    const main = 'int main(void) { return 1; }';
    const project = new Project(t, { 'CMakeLists.txt': lists, 'main.c': main });
    await project.build(setup, '.');
    assert.equal(readFileSync(project.path('build/scripted'), 'utf8'), '#!/bin/sh\n');
    await project.run('ctest', '--test-dir', 'build', '--no-tests=error');
  });
}

for (const generator of ['Ninja', 'Unix Makefiles']) {
  test(`a step of the build can make a directory with a program's name (${generator})`, async (t) => {
    const lists = `${heading('C')}foreach(name site late linked plain)
  add_executable(\${name} main.c)
endforeach()
add_custom_command(TARGET site POST_BUILD COMMAND \${CMAKE_COMMAND} -E make_directory \${CMAKE_BINARY_DIR}/site)
add_custom_command(TARGET linked POST_BUILD COMMAND ln -s linked.wasm linked)
add_subdirectory(tool)
add_custom_target(pack COMMAND mkdir -p late/assets COMMAND test -x ./plain -a -x tool/tool)`;
    const project = new Project(t, {
      'CMakeLists.txt': lists,
      'tool/CMakeLists.txt': 'add_executable(tool ../main.c)',
      'main.c': 'int main(void) {}',
    });
    await project.build({ name: generator, isNew: false, isWrapped: true, generator }, '.');
    await project.run('cmake', '--build', 'build', '--target', 'pack');
    await project.run('ls', 'build/site/', 'build/late/assets');
  });
}

test("a command whose output has a program's name still runs", async (t) => {
  const project = new Project(t, {
    'CMakeLists.txt': `${heading('C')}add_executable(app main.c)
add_custom_command(OUTPUT \${CMAKE_BINARY_DIR}/app COMMAND cp \${CMAKE_SOURCE_DIR}/start.sh app DEPENDS app)
add_custom_target(launcher ALL SOURCES \${CMAKE_BINARY_DIR}/app)`,
    'main.c': 'int main(void) {}',
    'start.sh': '#!/bin/sh',
  });
  const generator = 'Unix Makefiles';
  await project.build({ name: generator, isNew: false, isWrapped: true, generator }, '.');
  assert.equal(readFileSync(project.path('build/app'), 'utf8').slice(0, 20), '#!/bin/sh\n');
});
