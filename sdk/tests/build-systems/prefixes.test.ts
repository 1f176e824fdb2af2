/** Where CMake finds libraries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assumption } from '../../../tests/support/assumption.ts';
import { drivers } from '../../../tests/support/sdk.ts';
import { heading, Project, setups } from './support.ts';

const usable = ['option', 'environment', 'inside', 'root', 'exported'];
const lists = `${heading('C')}
list(APPEND CMAKE_PREFIX_PATH \${CMAKE_SOURCE_DIR}/inside/)
function(report name)
  find_package(\${name} QUIET CONFIG)
  message(STATUS "found \${name} \${\${name}_FOUND} \${\${name}_library} \${\${name}_header}")
endfunction()
foreach(name ${usable.join(' ')} native)
  report(\${name})
endforeach()
find_package(root)
set(vendored NOTFOUND)
find_path(vendored a.c DOC "" HINTS "[KEY\\\\Name]" \${PROJECT_SOURCE_DIR})
find_file(uncached a.c PATHS \${CMAKE_BINARY_DIR}/.. NO_CACHE)
message(STATUS "own \${vendored} \${uncached}")
find_library(library NAMES root native lmdb)
find_path(header NAMES root.h native.h lmdb.h a.c HINTS /usr/include \${CMAKE_SOURCE_DIR}${'/..'.repeat(9)})
find_package(GTest QUIET CONFIG)
message(STATUS "others \${library} \${header} \${GTest_DIR}")
find_package(PkgConfig)
pkg_check_modules(one inside)
pkg_check_modules(two native)
message(STATUS "pkg-config \${one_FOUND}/\${two_FOUND}")`;

const watched = assumption(
  'a search calls variable_watch before it reads its paths',
  'sdk/cmake/prefixes.cmake',
);
const replaced = assumption(
  'a replaced command survives as _NAME',
  'sdk/cmake/vendored-headers.cmake',
);

for (const setup of setups) {
  test(`named prefixes are searched, unless they are native (${setup.name})`, async (t) => {
    const project = new Project(t, { 'CMakeLists.txt': lists, 'a.c': 'int a;' }, setup.isNew);
    await project.run(drivers.cc, '-c', 'a.c');
    await project.run('cc', '-c', 'a.c', '-o', 'native.o');
    for (const name of [...usable, 'native']) {
      project.write({
        [`${name}/include/${name}.h`]: '',
        [`${name}/lib/pkgconfig/${name}.pc`]: `Name: ${name}\nDescription:\nVersion: 1`,
        [`${name}/lib/cmake/${name}/${name}-config.cmake`]: `find_library(${name}_library ${name})
find_path(${name}_header ${name}.h)`,
      });
      const object = name === 'native' ? 'native.o' : 'a.o';
      await project.run('ar', 'rc', `${name}/lib/lib${name}.a`, object);
    }
    project.env['CMAKE_PREFIX_PATH'] = `${project.path('native')}:${project.path('environment')}`;
    project.env['exported_ROOT'] = project.path('exported');
    const output = await project.build(
      setup,
      '.',
      `-DCMAKE_PREFIX_PATH=/;/usr;${project.path('option')};${project.path('native/lib/cmake')}`,
      `-Droot_ROOT=${project.path('root')}`,
    );
    for (const name of usable)
      assert.match(
        output,
        new RegExp(`found ${name} 1 .*/lib${name}\\.a .*/${name}/include\n`),
        watched,
      );
    assert.match(output, /not searching .*native, because .*libnative\.a was not compiled/);
    assert.match(output, /found native 0/);
    assert.match(output, /own (\/.*) \1\/a\.c\n/, replaced);
    assert.match(output, /others library-NOTFOUND header-NOTFOUND GTest_DIR-NOTFOUND/);
    if (setup.isWrapped) assert.match(output, /pkg-config 1\/\n/, watched);
  });
}

test('an empty BACKTAB_TOOLCHAIN means the default', async (t) => {
  const project = new Project(t, {
    'CMakeLists.txt': `${heading('C')}add_executable(main main.c)`,
    'main.c': '#include <stdio.h>\nint main(void) { puts("built"); }',
  });
  project.env['BACKTAB_TOOLCHAIN'] = '';
  await project.build({ name: 'Ninja', isNew: false, isWrapped: false, generator: 'Ninja' }, '.');
  assert.equal(await project.outputOf('build/main'), 'built\n');
});
