/** Projects that the toolchain file's own CMake code could get in the way of. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { heading, Project, setups } from './support.ts';

for (const setup of setups.filter(({ isWrapped }) => !isWrapped)) {
  test(`a project may replace find_path (${setup.name})`, async (t) => {
    const lists = `${heading('C')}
macro(find_path)
  _find_path(\${ARGV})
endmacro()
find_path(header stdio.h REQUIRED)`;
    await new Project(t, { 'CMakeLists.txt': lists }, setup.isNew).build(setup, '.');
  });

  test(`the headers of a native prefix are not searched (${setup.name})`, async (t) => {
    const files = {
      'CMakeLists.txt': `${heading('C')}find_path(header native.h)\nmessage(STATUS \${header})`,
      'native/include/native.h': '',
      'a.c': 'int a;',
      'native/lib/libnative.so': '',
    };
    const project = new Project(t, files, setup.isNew);
    await project.run('cc', '-shared', 'a.c', '-o', 'native/lib/libnative.so');
    project.env['CMAKE_INCLUDE_PATH'] = project.path('native/include');
    assert.match(await project.build(setup, '.'), /header-NOTFOUND/);
  });

  test(`a library keeps its name beside computed names (${setup.name})`, async (t) => {
    const lists = `${heading('C')}
add_library(one SHARED a.c)
add_library(two SHARED a.c)
add_library(twin STATIC a.c)
set_target_properties(twin PROPERTIES OUTPUT_NAME $<IF:$<PLATFORM_ID:Windows>,two_static,two>)
set_target_properties(one PROPERTIES ARCHIVE_OUTPUT_DIRECTORY_DEBUG out)`;
    const project = new Project(t, { 'CMakeLists.txt': lists, 'a.c': '' }, setup.isNew);
    await project.build(setup, '.', '-DCMAKE_BUILD_TYPE=Debug');
    for (const name of ['out/libone.a', 'libtwo.a', 'libtwo.so'])
      assert.ok(existsSync(project.path(`build/${name}`)), name);
  });
}

for (const setup of setups.filter(({ isNew }) => !isNew)) {
  test(`a very old project keeps its policies (${setup.name})`, async (t) => {
    const lists = `cmake_minimum_required(VERSION 2.6)
project(sample C)
add_executable(main main.c)
get_target_property(place main LOCATION)
cmake_policy(GET CMP0054 setting)
message(STATUS "[\${CMAKE_MINIMUM_REQUIRED_VERSION}] [\${setting}]")`;
    const project = new Project(t, { 'CMakeLists.txt': lists, 'main.c': 'int main(void) {}' });
    const quiet = ['-Wno-dev', '-Wno-deprecated'];
    assert.match(await project.build(setup, '.', ...quiet), /\[2\.6\] \[\]/);
  });
}
