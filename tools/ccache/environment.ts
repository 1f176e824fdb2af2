/**
 * Prints the shell commands that make launcher.sh use ccache, if it is installed, in one of our builds.
 *
 *     node tools/ccache/environment.ts native|sanitized|wasm
 *
 * CCACHE_NAMESPACE is a digest of the inputs that neither ccache nor CMake can see.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, toolchain } from '../../builder/checkout.ts';
import { digest, digestOfPath } from '../../builder/digest.ts';
import { outputOf } from '../../builder/executables.ts';
import { mallocTuning } from '../../builder/malloc-tuning.ts';
import { openStore } from '../../builder/store.ts';

/** The code of clang is in shared libraries, so its executable does not identify it. */
const versionOf = (clang: string): string => outputOf([clang, '--version'])?.split('\n')[0] ?? '';

/** The compiler behind the driver, and what the driver adds to a command. The kernel is only linked. */
function driverInputs(): string[] {
  const configuration = readFileSync(join(toolchain, 'driver.conf'), 'utf8');
  const files = ['stamps/compiler', 'stamps/sysroot', 'runtime/include', 'runtime/mark.bc'];
  return [
    versionOf(/^clang=(.*)/m.exec(configuration)?.[1] ?? 'clang'),
    /^flags=.*/m.exec(configuration)?.[0] ?? '',
    ...files.map((file) => digestOfPath(join(toolchain, file))),
  ];
}

function hiddenInputs(build: string): string[] {
  if (build === 'wasm') return driverInputs();
  return build === 'sanitized' ? [versionOf(join(toolchain, 'llvm/bin/clang++'))] : [];
}

const [build = ''] = process.argv.slice(2);
const store = openStore();
const variables = {
  ...mallocTuning,
  BACKTAB_CCACHE: outputOf(['ccache', '--version']) === undefined ? '' : '1',
  CCACHE_DIR: join(store.directory, 'ccache'),
  CCACHE_MAXSIZE: `${Math.ceil(store.limitBytes / 4 / 1000)}k`,
  CCACHE_BASEDIR: root,
  CCACHE_NAMESPACE: digest(...hiddenInputs(build)),
  CCACHE_COMPILERCHECK: build === 'wasm' ? 'none' : 'content',
  CCACHE_COMPILERTYPE: build === 'wasm' ? 'clang' : 'auto',
  // A miss does not run the preprocessor a second time.
  CCACHE_DEPEND: '1',
  CCACHE_PCH_EXTSUM: '1',
  // Precompiled headers need the first two. Their sums cover macros, and -Wdate-time forbids __TIME__.
  CCACHE_SLOPPINESS: 'pch_defines,time_macros,locale',
};
for (const [name, value] of Object.entries(variables))
  console.log(`export ${name}='${value.replaceAll("'", String.raw`'\''`)}'`);
