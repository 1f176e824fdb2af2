/** Recognizes the build directories of CMake and Meson. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** CMake's settings. */
export const CMAKE_CACHE = 'CMakeCache.txt';

/** Meson's list of tests. */
export const MESON_TESTS = 'meson-info/intro-tests.json';

/** The build directory in which a path lies. */
export function buildDirectoryOf(path: string): string | undefined {
  if ([CMAKE_CACHE, MESON_TESTS].some((file) => existsSync(join(path, file)))) return path;
  return dirname(path) === path ? undefined : buildDirectoryOf(dirname(path));
}

/** Whether a test is starting a program of a build that was configured with `--sim`. */
export function isSimulatedTest(program: string, env: Readonly<Record<string, string>>): boolean {
  const marks = ['CTEST_INTERACTIVE_DEBUG_MODE', 'MESON_EXE_WRAPPER', 'MESON_TEST_ITERATION'];
  const build = marks.some((name) => name in env) ? buildDirectoryOf(dirname(program)) : undefined;
  if (build === undefined) return false;
  const has = (file: string, pattern: RegExp): boolean =>
    existsSync(join(build, file)) && pattern.test(readFileSync(join(build, file), 'utf8'));
  return (
    has(CMAKE_CACHE, /^BACKTAB_SIM:\w+=(1|on|true|y|yes)$/im) ||
    has('meson-private/cmd_line.txt', /meson-sim\.ini/)
  );
}
