/** CMake projects find the port of Boost, with and without the module that CMake 3.30 has removed. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, runOk, runProgram, temporaryDirectory } from '../../support/sdk.ts';

const SOURCE = `#include <boost/filesystem.hpp>
#include <boost/thread.hpp>
int main() {
  boost::this_thread::sleep_for(boost::chrono::milliseconds(1));
  return !boost::filesystem::create_directories("/a/b");
}`;

const GZIP = `#include <boost/iostreams/filter/gzip.hpp>
int main() { boost::iostreams::gzip_compressor compressor; }`;

const project = (version: string): string => `cmake_minimum_required(VERSION ${version})
project(user CXX)
find_package(Boost 1.70 REQUIRED)
if(NOT Boost_VERSION STREQUAL "${version === '3.10' ? '107400' : '1.74.0'}")
  message(FATAL_ERROR "Boost_VERSION is \${Boost_VERSION}")
endif()
find_package(Boost OPTIONAL_COMPONENTS python)
if(Boost_python_FOUND)
  message(FATAL_ERROR "the port has no Boost.Python")
endif()
find_package(Boost REQUIRED COMPONENTS filesystem thread)
add_executable(targets main.cc)
target_link_libraries(targets Boost::filesystem Boost::thread Threads::Threads)
add_executable(variables main.cc)
target_link_libraries(variables \${Boost_LIBRARIES})
if(NOT EXISTS "\${Boost_INCLUDE_DIRS}/boost/version.hpp")
  message(FATAL_ERROR "no headers in \${Boost_INCLUDE_DIRS}")
endif()
# A dependency may ask for the package after the project has used the module.
find_package(Boost CONFIG REQUIRED COMPONENTS iostreams)
add_executable(gzip gzip.cc)
target_link_libraries(gzip Boost::iostreams)
`;

for (const version of ['3.10', '3.30']) {
  test(`a project for CMake ${version} links Boost's libraries`, async (t) => {
    const cwd = temporaryDirectory(t);
    const env = { BACKTAB_PREFIX: join(cwd, 'prefix') };
    const backtab = (...args: string[]) => runOk(join(root, 'backtab'), args, { cwd, env });
    writeFileSync(join(cwd, 'CMakeLists.txt'), project(version));
    writeFileSync(join(cwd, 'main.cc'), SOURCE);
    writeFileSync(join(cwd, 'gzip.cc'), GZIP);
    await backtab('port', 'add', 'boost');
    await backtab('cmake', '-S', '.', '-B', 'build');
    await backtab('cmake', '--build', 'build');
    for (const program of ['targets', 'variables', 'gzip']) {
      const { outcome, stderr } = await runProgram(join(cwd, 'build', `${program}.wasm`));
      assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stderr);
    }
  });
}
