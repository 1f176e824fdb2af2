/** The package `@backtab/sdk`: all of a toolchain but LLVM. builder/toolchain/prebuilt.ts installs it. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundle, forTool } from '../bundling/bundle.ts';
import { configured } from '../../builder/ports/keys.ts';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { sdkName } from '../../builder/toolchain/sdk-package.ts';
import { runVisibly } from './commands.ts';
import { copyFile, digestOf, filesBelow, root, toolchain, writeManifest } from './files.ts';
import { versionFields } from './manifest.ts';
import { stagePorts } from './ports.ts';
import { digest } from '../../builder/digest.ts';
import { openStore } from '../../builder/store.ts';

/**
 * Netfilter has pairs of headers such as xt_MARK.h and xt_mark.h. On macOS and Windows one would
 * overwrite the other, so only the lower-case one is kept.
 */
function withoutCaseTwins(files: readonly string[]): string[] {
  const all = new Set(files);
  return files.filter((file) => file === file.toLowerCase() || !all.has(file.toLowerCase()));
}

function stageLibraries(sdk: string): void {
  for (const part of ['sysroot/include', 'sysroot/lib', 'sysroot/share/libc++', 'runtime']) {
    for (const file of withoutCaseTwins(filesBelow(join(toolchain, part)))) {
      copyFile(join(toolchain, part, file), join(sdk, part, file));
    }
  }
  copyFile(configured(toolchain, 'builtins'), join(sdk, 'builtins/libclang_rt.builtins.a'));
  copyFile(join(toolchain, 'versions'), join(sdk, 'versions'));
}

/** Builds the driver as WebAssembly unless that was done from the same sources and libraries. */
async function buildDriver(): Promise<string> {
  const inputs = digestOf(
    join(root, 'sdk/driver'),
    join(root, 'sdk/rewrite'),
    join(toolchain, 'runtime'),
    join(toolchain, 'sysroot/lib'),
  );
  const key = digest(inputs, readFileSync(join(toolchain, 'versions')));
  const entry = await openStore().entry('driver-wasm', key, (directory) => {
    console.error('backtab: building the compiler driver as WebAssembly');
    const module = join(directory, 'driver.wasm');
    return runVisibly(join(root, 'sdk/driver/build-wasm.sh'), [module]);
  });
  return join(entry, 'driver.wasm');
}

async function stageDriver(sdk: string): Promise<void> {
  copyFile(await buildDriver(), join(sdk, 'driver/driver.wasm'));
  writeFileSync(join(sdk, 'driver/flags'), `${configured(toolchain, 'flags')}\n`);
  await bundle({
    entryPoints: ['builder/toolchain/driver.ts'],
    outfile: join(sdk, 'driver/driver.mjs'),
    ...forTool,
  });
}

/** The notice of Debian's package with the builtins: downloaded by set-up, or installed. */
function builtinsNotice(): string {
  const builtins = configured(toolchain, 'builtins');
  const version = /\/llvm-(\d+)\//.exec(builtins)?.[1] ?? '';
  const found = [
    join(dirname(builtins), 'copyright'),
    `/usr/share/doc/libclang-rt-${version}-dev-wasm32/copyright`,
  ].find((path) => existsSync(path));
  if (found === undefined) throw new Error(`${builtins} has no licence file; use Debian's LLVM`);
  return found;
}

function stageLicenses(sdk: string): void {
  const notices = join(toolchain, 'sysroot/share/licenses');
  const named = readdirSync(notices).map((name) => [name, join(notices, name)] as const);
  for (const [name, file] of [...named, ['compiler-rt', builtinsNotice()]]) {
    copyFile(file, join(sdk, 'licenses', name));
    // Debian's notices refer to these files for the full texts.
    for (const [path, text = ''] of readFileSync(file, 'utf8').matchAll(
      /\/usr\/share\/common-licenses\/([\w.-]*\w)/g,
    )) {
      copyFile(path, join(sdk, 'licenses/common-licenses', text));
    }
  }
  copyFile(join(root, 'LICENSE'), join(sdk, 'LICENSE'));
  copyFile(join(import.meta.dirname, 'sdk-readme.md'), join(sdk, 'README.md'));
}

/** Fills a directory with the package. The checkout's toolchain has to be up to date. */
export async function stageSdk(directory: string, prebuilt: readonly Recipe[]): Promise<void> {
  stageLibraries(directory);
  await stageDriver(directory);
  stageLicenses(directory);
  await stagePorts(directory, prebuilt);
  writeManifest(directory, {
    name: sdkName,
    ...versionFields('sdk'),
    description: "The prebuilt C and C++ libraries of backtab, for any platform's LLVM",
    license: 'SEE LICENSE IN README.md',
    // Compilers read its files, and cannot look into the archives of Yarn PnP.
    preferUnplugged: true,
    digest: digestOf(directory),
  });
}
