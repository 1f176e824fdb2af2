import { spawnSync } from 'node:child_process';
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
