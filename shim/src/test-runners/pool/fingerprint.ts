/** Texts that change when files do. */
import { createHash } from 'node:crypto';
import { readdirSync, realpathSync, statSync, type Stats } from 'node:fs';
import { join } from 'node:path';

/** What a project has beside its sources, and its tests, which a run in watch mode usually follows. */
const NO_INPUT =
  /^(\.(?!env)|node_modules$|coverage$|__tests__$|__snapshots__$)|\.(test|spec)\.|\.log$/;

/** Calls `visit` for these files, and all that are in these folders, in a fixed order. They need not exist. */
export function forEachFile(
  paths: readonly string[],
  skipped: RegExp | undefined,
  visit: (path: string, status: Stats) => void,
): void {
  const visited = new Set<string>();
  const walk = (path: string): void => {
    try {
      const status = statSync(path);
      if (!status.isDirectory()) {
        visit(path, status);
        return;
      }
      // A link may lead back up.
      const real = realpathSync(path);
      if (visited.has(real)) return;
      visited.add(real);
      for (const name of readdirSync(path).sort()) if (!skipped?.test(name)) walk(join(path, name));
    } catch {
      // Whatever needs this file reports why it cannot be read.
    }
  };
  paths.forEach(walk);
}

/** Covers the sizes and times of such files. */
export function fingerprintOf(paths: readonly string[], skipped?: RegExp): string {
  const hash = createHash('sha256');
  forEachFile(paths, skipped, (path, { size, mtimeMs, ctimeMs }) =>
    hash.update(`${path} ${size} ${mtimeMs} ${ctimeMs}\0`),
  );
  return hash.digest('hex');
}

/** Covers all that a command of the project may read. */
export function projectFingerprint(root: string): string {
  return fingerprintOf([root], NO_INPUT);
}
