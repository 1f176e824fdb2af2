/**
 * Creates FIFOs and socket files, for which Node.js has no function. As on NFS, only the name is
 * shared: the program's kernel carries the data, between the processes of one node.
 */
import fs from 'node:fs';
import { failWith } from '../../wasi/filesystem/error.ts';
import { unescapeBytes } from './escapes.ts';
import type { HostFile } from './host-file.ts';
import type { HostMount } from './mount.ts';
import { locate } from './walk.ts';

/** The longest path of a socket on macOS, which is shorter than Linux's. */
const MAX_SOCKET_PATH = 103;

/** Not from `PATH`, which may lead into the mount, where the program could put its own. */
const mkfifoPlaces = ['/usr/bin/mkfifo', '/bin/mkfifo'];

/**
 * The kernel creates these files in two steps: an empty regular file, and then a mode with a type.
 * This replaces that file by a real one of the type. If it cannot, the name is removed.
 */
export function replaceBySpecialFile(mount: HostMount, file: HostFile, type: number): HostFile {
  return locate(mount, file, ({ directory, path }) => {
    const name = `.backtab-${process.pid}-${file.fd}`;
    const temporary = `${directory.path}/${name}`;
    const finish = (): void => fs.renameSync(unescapeBytes(temporary), unescapeBytes(path));
    try {
      if (type === fs.constants.S_IFSOCK) withSocket(temporary, finish);
      else withFifo(directory.path, name, finish);
    } catch {
      fs.unlinkSync(unescapeBytes(path));
      throw failWith('not-permitted');
    }
    return mount.table.pin(path);
  });
}

function withSocket(path: string, use: () => void): void {
  if (Buffer.byteLength(path) > MAX_SOCKET_PATH) throw new RangeError('the path is too long');
  const server = process.getBuiltinModule('node:net').createServer();
  // It binds at once. If that fails, so does `use`.
  server.on('error', () => undefined).listen({ path, exclusive: true });
  try {
    use();
  } finally {
    server.close();
  }
}

function withFifo(directory: string, name: string, use: () => void): void {
  const [program = ''] = mkfifoPlaces.filter((place) => fs.existsSync(place));
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  execFileSync(program, ['-m', '600', name], { cwd: directory, env: {}, stdio: 'ignore' });
  use();
}
