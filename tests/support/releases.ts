import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

/** The commits of the releases with earlier disk formats, oldest first. */
export const releases = ['0a35409', '694defe'] as const;

/**
 * The directory with an earlier release's `shim/src`, taken from the repository's history.
 *
 * @throws Error in a checkout without that history
 */
export function releasedShim(
  commit: (typeof releases)[number] | '6db0209' | '8d9be2d' | '94ea105e',
): string {
  const parent = join(root, 'build/releases');
  const directory = join(parent, commit);
  if (!existsSync(directory)) {
    const archive = spawnSync('git', ['archive', commit, 'shim/src'], {
      cwd: root,
      maxBuffer: 64 << 20,
    });
    if (archive.status !== 0) {
      const cause = archive.error?.message ?? archive.stderr.toString().trim();
      throw new Error(
        `Release ${commit} is not in this checkout's history (${cause}); use a full clone, or run git fetch --unshallow.`,
      );
    }
    mkdirSync(parent, { recursive: true });
    // Another test may be doing the same.
    const own = mkdtempSync(`${directory}-`);
    execFileSync('tar', ['-x', '-C', own], { input: archive.stdout });
    if (existsSync(directory)) rmSync(own, { recursive: true });
    else renameSync(own, directory);
  }
  return join(directory, 'shim/src');
}
