/** Decides where MariaDB has its files, and whether it can open those that are there. */
import { absolute, type Storage } from 'backtab/server';
import { assets } from '../shared/assets.ts';

/** The data directory by default. */
export const DATA = '/data';

/** Where Debian and Docker images have the data, and so where users mount a disk for it. */
export const USUAL_DIRECTORY = /^(\/data|\/var\/lib\/mysql)$/;

/** The file in which a data directory records the version that made it. */
const VERSION_FILE = 'mariadb_upgrade_info';

/** Whether a directory has the system tables. */
export function hasData(directory: string, storage: Storage): Promise<boolean> {
  return storage.exists(`${directory}/mysql`);
}

/** @param chosen - The setting `datadir`. */
export async function dataDirectoryOf(
  chosen: string | undefined,
  storage: Storage,
): Promise<string> {
  const usual = storage.defaultDirectory(USUAL_DIRECTORY);
  const directory = absolute(chosen ?? (usual === undefined || usual === '/' ? DATA : usual));
  // A new directory is renamed into place, which a mount point does not allow.
  const needsSubdirectory = storage.isMountPoint(directory) && !(await hasData(directory, storage));
  return needsSubdirectory ? absolute(`${directory}${DATA}`) : directory;
}

/** @throws Error with the code `EINVAL` if the data is of another release series, which the server would alter. */
export async function checkVersion(directory: string, storage: Storage): Promise<void> {
  const recorded =
    (await storage.text(`${directory}/${VERSION_FILE}`)) ||
    (await storage.text(`${directory}/mysql_upgrade_info`));
  const [series] = /^\d+\.\d+/.exec(recorded) ?? [];
  const ours = assets.env['MARIADB_MAJOR'];
  if (series === undefined || series === ours) return;
  const message = `the data in ${directory} is of version ${series}, and @backtab/${assets.name} is MariaDB ${ours}; dump it with that version, and load the dump with the option init`;
  throw Object.assign(new Error(message), { code: 'EINVAL' });
}
