/** The user's directories. Sandboxes run users that have none. */
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** Undefined for a user without `HOME` and without an entry in /etc/passwd. */
export function homeDirectory(): string | undefined {
  try {
    const home = homedir();
    return isAbsolute(home) ? home : undefined;
  } catch {
    return undefined;
  }
}

/** The directory of that name in backtab's cache, which is the tool's too. */
export function cacheDirectory(name: string): string | undefined {
  const { XDG_CACHE_HOME = '', LOCALAPPDATA = '' } = process.env;
  const home = homeDirectory();
  const base =
    [XDG_CACHE_HOME, process.platform === 'win32' ? LOCALAPPDATA : ''].find(isAbsolute) ??
    (home && join(home, '.cache'));
  return base && join(base, 'backtab', name);
}
