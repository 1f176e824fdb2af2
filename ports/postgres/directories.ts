/** Decides where PostgreSQL has its files. */
import { absolute, type ServerOptions, type Storage } from 'backtab/server';

/** The data directory by default. */
export const DATA = '/data';

/** Where Debian and Docker images have the data, and so where users mount a disk for it. */
export const USUAL_DIRECTORY = /^(\/data|\/var\/lib\/postgresql(\/\d+)?(\/(data|main|docker))?)$/;

/** The value for `PGDATA`. */
export async function dataDirectoryOf(
  options: ServerOptions,
  storage: Pick<Storage, 'exists' | 'defaultDirectory' | 'isPersistent' | 'isMountPoint'>,
): Promise<string> {
  const hasCluster = (directory: string): Promise<boolean> =>
    storage.exists(`${directory}/PG_VERSION`);
  // Stored data is never left behind for a new, empty directory.
  if (await hasCluster(DATA)) return DATA;
  const usual = storage.defaultDirectory(USUAL_DIRECTORY);
  const chosen = options.env?.['PGDATA'];
  // An inherited value such as /usr/local/pgsql/data must not move the data from a disk into memory.
  const applies = chosen && (usual === undefined || storage.isPersistent(chosen));
  const directory = absolute(
    applies ? chosen : usual === undefined || usual === '/' ? DATA : usual,
  );
  // A new directory is renamed into place, which a mount point does not allow.
  const needsSubdirectory = storage.isMountPoint(directory) && !(await hasCluster(directory));
  return needsSubdirectory ? absolute(`${directory}${DATA}`) : directory;
}

/** The data directory that the server's arguments put in place of `PGDATA`. The setting overrides `-D`. */
export function directoryIn(args: readonly string[]): string | undefined {
  const options = args.map((arg, index) =>
    /^-[cD]$/.test(arg) ? arg + (args[index + 1] ?? '') : arg,
  );
  const last = (prefix: RegExp): string | undefined =>
    options.findLast((option) => prefix.test(option))?.replace(prefix, '');
  return last(/^-[c-]data[-_]directory=/i) ?? last(/^-D/);
}
