/**
 * A toolchain's identity is a digest of what decides the objects that it makes. Caches of binaries must
 * see it: vcpkg, ccache and sccache look at the compiler's file, and Conan's profile reads the stamp.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOf } from './steps.ts';

/** The stamp's path in the toolchain. sdk/conan/backtab and sdk/cross/environment.sh read it. */
export const identityFile = 'stamps/identity';

const MARK = '\nbacktab toolchain ';

/** Records the identity in the stamp, and behind the native driver's code, where no loader looks. */
export function markNativeDriver(toolchain: string, identity: string): void {
  const driver = join(toolchain, 'bin/backtab-c++');
  const content = readFileSync(driver);
  const trailer = Buffer.from(`${MARK}${identity}\n`);
  const end = content.subarray(-trailer.length);
  if (!end.equals(trailer)) {
    const code = String(end).startsWith(MARK) ? content.subarray(0, -trailer.length) : content;
    // The driver may be running.
    writeFileSync(`${driver}.new`, Buffer.concat([code, trailer]), { mode: 0o755 });
    renameSync(`${driver}.new`, driver);
  }
  const stamp = join(toolchain, identityFile);
  if (textOf(stamp) !== identity) writeFileSync(stamp, identity);
}
