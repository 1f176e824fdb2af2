/** Packs and installs packages, whose names here are `backtab`, `sdk` and those of the servers' ports. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { digest, digestOfPath } from '../builder/digest.ts';
import { installTools, ports, portsWith } from '../builder/gallery.ts';
import { copyFiles } from '../builder/ports/files.ts';
import type { Recipe } from '../builder/ports/recipe.ts';
import { openStore } from '../builder/store.ts';
import { pack } from './dist/pack.ts';
import { stageSdk } from './dist/sdk.ts';
import { stageTool } from './dist/tool.ts';
import { tarballName } from './installed.ts';
import { stageServer } from './servers/build.ts';

/** The packages of a release. */
export function packageNames(): string[] {
  return ['backtab', 'sdk', ...portsWith('server.ts').map(({ name }) => name)];
}

async function stage(name: string, directory: string, prebuilt?: readonly Recipe[]): Promise<void> {
  if (name === 'backtab') stageTool(directory);
  else if (name !== 'sdk') await stageServer(ports.recipes.get(name), directory);
  else {
    const libraries = prebuilt ?? ports.recipes.all().filter(({ isPrebuilt }) => isPrebuilt);
    await installTools(libraries);
    await stageSdk(directory, libraries);
  }
}

/**
 * Builds a package after `make typescript`. Resolves to its tarball in `destination`.
 *
 * @param prebuilt - replaces the list of the SDK's libraries
 */
export async function packPackage(
  name: string,
  destination: string,
  prebuilt?: readonly Recipe[],
): Promise<string> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'backtab-package-'));
  const staged = join(scratch.path, name);
  await stage(name, staged, prebuilt);
  const executables = execFileSync('find', ['.', '-type', 'f', '-perm', '-u+x'], { cwd: staged });
  const key = digest(
    digestOfPath(staged),
    executables.toString().split('\n').sort().join(),
    ...['pack.ts', 'trapping-calls.ts'].map((file) =>
      digestOfPath(join(import.meta.dirname, 'dist', file)),
    ),
  );
  copyFiles(await openStore().entry('tarballs', key, (to) => pack(staged, to)), destination);
  return resolve(destination, tarballName(name));
}

/** Installs tarballs with npm and without a registry. The project is created if it is missing. */
export function installPackages(project: string, files: readonly string[]): void {
  mkdirSync(project, { recursive: true });
  const manifest = join(project, 'package.json');
  if (!existsSync(manifest)) writeFileSync(manifest, '{ "private": true, "type": "module" }\n');
  // npm would keep a copy of every build in the user's cache.
  using cache = mkdtempDisposableSync(join(tmpdir(), 'backtab-npm-'));
  const options = ['--offline', '--no-audit', '--no-fund', `--cache=${cache.path}`];
  execFileSync('npm', ['install', ...options, ...files], { cwd: project, stdio: 'pipe' });
}
