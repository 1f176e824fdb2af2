/** Tells configurations apart for the option `reuse`. Equal options can still lead to different data. */
import { readdirSync, statSync } from 'node:fs';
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
}

/** Undefined without `reuse`, so that projects with equal servers share a pool. */
export function callerOf(
  plans: readonly ServerPlan[],
  name: string,
  files: () => readonly (string | undefined)[],
): Caller | undefined {
  if (!mayHave(plans, 'reuse')) return undefined;
  const paths = files().filter((path) => path !== undefined);
  return { name, files: [...new Set(paths.filter(isSourceFile))].sort() };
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
