/** What tests need of the machine. A test that cannot run fails, with the cause and the remedy. */
import { spawnSync } from 'node:child_process';

/** @throws Error unless the program is in the `PATH` */
export function requireProgram(program: string, debianPackage: string): void {
  if (spawnSync('/bin/sh', ['-c', 'command -v "$0"', program]).status === 0) return;
  throw new Error(
    `This test needs ${program} in the PATH; install Debian's ${debianPackage}, or run make setup-tests.`,
  );
}

/**
 * @param options - those of `unshare`
 * @param script - a shell script that must succeed in the new namespaces
 * @throws Error unless this user can create the namespaces, and the script succeeds there
 */
export function requireNamespaces(options: readonly string[], script?: string): void {
  requireProgram('unshare', 'util-linux');
  const attempt = (command: string, remedy: string): void => {
    const args = ['--map-root-user', ...options, '/bin/sh', '-c', command];
    const { status, stderr } = spawnSync('unshare', args, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`This test cannot run here (${stderr.trim()}); ${remedy}.`);
  };
  attempt(
    'true',
    'allow user namespaces (sysctl user.max_user_namespaces), or start the container with --privileged',
  );
  if (script !== undefined) attempt(script, `load the kernel modules that \`${script}\` needs`);
}
