/** Tells configurations apart for the option `reuse`. Equal options can still lead to different data. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerPlan } from './configuration.ts';
import { orNone } from './native-clients/or-none.ts';
import { mayHave } from './own-options.ts';
import { parentsOf } from './variables/settings.ts';

/** The project that has named the servers. */
export interface Caller {
  readonly name: string;
  /** The runner's configuration and the files that have made the call. Empty if none is known. */
  readonly files: readonly string[];
  /** Their hash when the runner loaded them. An edit thus starts a new pool, which has the variables that they now set. */
  readonly contents: string;
}

/** Undefined without `reuse`, so that projects with equal servers share a pool. */
export function callerOf(
  plans: readonly ServerPlan[],
  name: string,
  files: () => readonly (string | undefined)[],
): Caller | undefined {
  if (!mayHave(plans, 'reuse')) return undefined;
  const named = files().filter((path) => path !== undefined);
  const paths = [...new Set(named.filter(isSourceFile))].sort();
  return { name, files: paths, contents: contentsOf(paths) };
}

/** A hash of these files, which need not exist. */
export function contentsOf(paths: readonly string[]): string {
  const texts = paths.map((path) => orNone(() => [readFileSync(path, 'latin1')]));
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex');
}

/** Vite evaluates a configuration as a temporary bundle, which has a new name in each run. */
export function isSourceFile(path: string): boolean {
  try {
    return !/\.timestamp-\d+/.test(path) && statSync(path).isFile();
  } catch {
    return false;
  }
}

/** The files with such a name in `root` and above it, as far as its repository reaches. */
export function filesAbove(root: string, pattern: RegExp): string[] {
  return [root, ...parentsOf(root)].flatMap((directory) =>
    orNone(() => readdirSync(directory))
      .filter((name) => pattern.test(name))
      .sort()
      .map((name) => join(directory, name)),
  );
}
