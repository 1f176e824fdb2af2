import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { releasedShim } from '../support/releases.ts';

/**
 * Has the code of release 6db0209 write `text` to `/note` on the disk `data`, and 300 kB to `/large`.
 * Its process is killed or closes the disk. Returns its standard error.
 */
export function writeWithSqlite(directory: string, text: string, end: 'kill' | 'close'): string {
  const module = (path: string): string => JSON.stringify(join(releasedShim('6db0209'), path));
  const script = `
    import { openDisk, writeFile } from ${module('disk/index.ts')};
    import { sqliteStorage } from ${module('disk/store/sqlite/index.ts')};
    const [directory, text, end] = process.argv.slice(1);
    const disk = await openDisk(sqliteStorage(directory).store('default/data', 'released'));
    await writeFile(disk, 'large', new Uint8Array(300_000).map((_, i) => i % 251));
    await writeFile(disk, 'note', new TextEncoder().encode(text));
    await disk.sync();
    if (end === 'kill') process.kill(process.pid, 'SIGKILL');
    await disk.close();`;
  const options = ['--no-warnings', '--input-type=module', '--eval', script];
  return spawnSync(process.execPath, [...options, directory, text, end]).stderr.toString();
}

/** Has the code of release 6db0209 copy the tree at `source`, with its permissions, to a disk's root. */
export function copyWithSqlite(directory: string, name: string, source: string): void {
  const module = (path: string): string => JSON.stringify(join(releasedShim('6db0209'), path));
  const script = `
    import { readdirSync, readFileSync, statSync } from 'node:fs';
    import { findInode, makeDirectories, openDisk, writeFile } from ${module('disk/index.ts')};
    import { sqliteStorage } from ${module('disk/store/sqlite/index.ts')};
    const [directory, name, source] = process.argv.slice(1);
    const disk = await openDisk(sqliteStorage(directory).store('default/' + name, 'released'));
    for (const path of readdirSync(source, { recursive: true })) {
      const status = statSync(source + '/' + path);
      if (status.isDirectory()) await makeDirectories(disk, path);
      else await writeFile(disk, path, new Uint8Array(readFileSync(source + '/' + path)));
      const inode = await findInode(disk, path);
      disk.setPermissions(inode, status.mode & 0o777, inode.uid, inode.gid);
    }
    await disk.close();`;
  const options = ['--no-warnings', '--input-type=module', '--eval', script];
  execFileSync(process.execPath, [...options, directory, name, source]);
}
