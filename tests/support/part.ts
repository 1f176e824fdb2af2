/** Parts, which tiers.ts and release/parts.ts list, and the jobs into which the runner divides them. */
import { globSync } from 'node:fs';

/** What `make` builds by these names. */
export type Build =
  | 'typescript'
  | 'basic-native'
  | 'basic-wasm'
  | 'native-programs'
  | 'unit-tests'
  | 'native'
  | 'sanitized'
  | 'page-programs'
  | 'previous-release'
  | 'wasm';

/** What most parts need. */
export const programs: readonly Build[] = ['typescript', 'native-programs', 'wasm'];

interface Settings {
  /** Parts may share a name, such as the short and the long tests of a folder. */
  name: string;
  /** Whether it is of the release level, which `make test` runs only by name or with `LONG=1`. */
  long?: boolean;
  /** Like `long`, but `LONG=1` leaves it out too. */
  releaseOnly?: boolean;
  /** Targets of `make` (default: the TypeScript, and the programs natively and for tabs). */
  needs?: readonly Build[];
  /** Components of sdk/setup.sh. */
  setup?: readonly string[];
  /** The ports that its tests use. A test cannot build one. */
  ports?: readonly string[];
  /** What `make release PACKAGE=…` calls it (default: the first of its ports, or else `backtab`). */
  package?: string;
  /** Whether it scans, packs or builds the checkout. `make release` gives it no installed packages. */
  ofCheckout?: boolean;
  env?: Record<string, string>;
  /** Directories that come first in the `PATH` of its jobs. */
  path?: readonly string[];
  /** The slots that each job takes (default: 1). A job that mostly waits takes a fraction. */
  cores?: number;
  /** Whether nothing may run beside its jobs, because they measure the machine or build what others use. */
  alone?: boolean;
  /** An estimate of each job's wall time, which orders the queue until a time is recorded. */
  seconds?: number;
  /** The limit of each test (default: 15, and 60 with `LONG=1`). A job is killed after twice that. */
  timeoutMinutes?: number;
}

export interface NodePart extends Settings {
  kind: 'node';
  /** Globs of node:test files, from the root of the checkout. */
  files: string[];
  /** Globs of the files to leave out. */
  except?: string[];
  /** The executable (default: the runner's). */
  node?: string;
}

export interface CTestPart extends Settings {
  kind: 'ctest';
  directory: string;
  /** A regular expression for the names of those that run (default: all). */
  tests?: string;
}

export interface MakePart extends Settings {
  kind: 'make';
  args: string[];
}

/** Tests that need the same builds and settings. */
export type Part = NodePart | CTestPart | MakePart;

/** An entry of the queue: one file of node:test, or a whole part of another kind. */
export interface Job {
  part: Part;
  file?: string;
}

/** @param files globs without their ending `.test.ts`, separated by white space */
export function testFiles(files: string): string[] {
  return files.split(/\s+/).map((glob) => `${glob}.test.ts`);
}

/** @param files as for {@link testFiles} */
export function node(name: string, files: string, more: Partial<NodePart> = {}): NodePart {
  return { name, kind: 'node', files: testFiles(files), ...more };
}

/** Divides a part in two: these files (see {@link testFiles}) go to the release level. */
export function withLong(part: NodePart, files: string, more: Partial<NodePart> = {}): NodePart[] {
  return [
    { ...part, except: [...(part.except ?? []), ...testFiles(files)] },
    { ...part, files: testFiles(files), long: true, ...more },
  ];
}

/** A target of `make` that counts as one test. */
export function make(name: string, args: string, more: Partial<Settings> = {}): MakePart {
  return { name, kind: 'make', args: args.split(' '), ...more };
}

/** @throws Error if a part has no files */
export function jobsOf(part: Part): Job[] {
  if (part.kind !== 'node') return [{ part }];
  const excluded = globSync(part.except ?? []);
  const files = globSync(part.files).filter((file) => !excluded.includes(file));
  if (files.length === 0) {
    throw new Error(`No file matches ${part.files.join(' ')}; correct the part ${part.name}.`);
  }
  return files.sort().map((file) => ({ part, file }));
}
