/** The package has a data directory that is ready, in place of mariadb-install-db. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Start } from '../../cli/src/cluster.ts';
import { diskAfter, frozenFile } from '../../release/servers/frozen-files.ts';
import type { PackageStart } from '../../release/servers/stage.ts';

/** The start of `@backtab/mariadb-11`. */
export async function packageStart(start: Start): Promise<PackageStart> {
  const built = (name: string): string => join(dirname(start.program), name);
  const scripts = [built('system-tables.sql'), join(import.meta.dirname, 'bootstrap.sql')];
  const version = { guest: '/data/mariadb_upgrade_info', host: built('version') };
  const install = {
    ...start,
    args: ['--bootstrap', '--datadir=/data', '--skip-ssl'],
    // Only the data directory is to be on the disk.
    tmp: [...start.tmp, '/etc'],
    file: [...start.file, version],
  };
  const inputs = [start.program, ...scripts, ...install.file.map(({ host }) => host)];
  const sql = (): Uint8Array<ArrayBuffer> =>
    Buffer.concat(scripts.map((path) => readFileSync(path)));
  return {
    ...start,
    argv0: 'mariadbd',
    env: {
      ...start.env,
      MARIADB_MAJOR: readFileSync(version.host, 'utf8').split('.', 2).join('.'),
    },
    images: { '/usr/share/mariadb': built('messages.img') },
    disks: { data: await frozenFile(inputs, install, () => diskAfter(install, {}, sql())) },
  };
}
