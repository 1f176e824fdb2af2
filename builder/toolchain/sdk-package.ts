/** The npm package with the prebuilt libraries, which release/dist/sdk.ts makes. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { errorCode, ToolError } from '../errors.ts';

export const sdkName = '@backtab/sdk';

/** Stands for the prefix in the text files of built ports. */
export const prefixPlaceholder = '@BACKTAB_PREFIX@';

/** One entry of the package's `ports/index.json`. */
export interface PortEntry {
  name: string;
  about: string;
  kind: string;
  depends: readonly string[];
  isPrebuilt: boolean;
}

/** An installed SDK package. */
export interface SdkPackage {
  readonly directory: string;
  /** A hash of its contents. */
  readonly digest: string;
}

interface Manifest {
  version: string;
  digest?: string;
  peerDependencies?: Record<string, string>;
}

function readManifest(directory: string): Manifest {
  // cast: both manifests are written by release/dist.
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest;
}

/**
 * The SDK that is installed beside the package `backtab` in `root`, if any.
 *
 * @throws ToolError if it belongs to another release
 */
export function findSdk(root: string): SdkPackage | undefined {
  let directory;
  try {
    directory = dirname(
      createRequire(join(root, 'package.json')).resolve(`${sdkName}/package.json`),
    );
  } catch (error) {
    if (errorCode(error) === 'MODULE_NOT_FOUND') return undefined;
    throw error;
  }
  const { version, digest = '' } = readManifest(directory);
  const wanted = readManifest(root).version;
  if (version === wanted) return { directory, digest };
  throw new ToolError(
    `${sdkName} has version ${version}, but backtab has ${wanted}; run "npm install ${sdkName}@${wanted}"`,
  );
}

/** Whether `root` is a release, which has an SDK package, and not a build of the repository. */
export function expectsSdk(root: string): boolean {
  return readManifest(root).peerDependencies?.[sdkName] !== undefined;
}

/** The sentence for a release whose SDK is missing. */
export const sdkIsMissing = `the C and C++ libraries are not installed; run "npm install --save-dev ${sdkName}"`;
