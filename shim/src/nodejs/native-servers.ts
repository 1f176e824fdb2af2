/** Finds a native server on a data directory. It does not know backtab's lock. */
import fs from 'node:fs';
import { identityOf } from '../common/held-files.ts';

/** These make the data directory their working directory. A shell that is there does no harm. */
const SERVERS = /^(postgres|postmaster|mariadbd|mysqld|redis-server|valkey-server)$/;

/** Names such a process, if Linux shows one to this user. */
export function nativeServerIn(directory: string): string | undefined {
  if (!fs.existsSync('/proc/self/cwd') || !fs.existsSync(directory)) return undefined;
  const identityAt = (path: string): string => identityOf(fs.statSync(path, { bigint: true }));
  const wanted = identityAt(directory);
  for (const pid of fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const name = fs.readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
      if (SERVERS.test(name) && identityAt(`/proc/${pid}/cwd`) === wanted)
        return `${name} (process ${pid})`;
    } catch {
      // It has ended, or belongs to another user.
    }
  }
  return undefined;
}
