/** A group of its own would take a command out of reach of the terminal, and of a kill of our group. */
import { spawnSync, type ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Sends SIGTERM to a process and its descendants. It is synchronous, for exit handlers. */
export function killTree(child: ChildProcess): void {
  if (child.pid === undefined || (child.exitCode ?? child.signalCode) !== null) return;
  if (process.platform !== 'win32') {
    terminate(child.pid);
    return;
  }
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  spawnSync(taskkill, ['/pid', String(child.pid), '/t', '/f'], { windowsHide: true });
  child.kill();
}

/** The parent comes first, or a shell would go on to its next command. */
function terminate(pid: number): void {
  const children = childrenOf(pid).match(/\d+/g) ?? [];
  try {
    process.kill(pid);
  } catch {
    // It has ended, or is another user's.
  }
  for (const each of children) terminate(Number(each));
}

/** Containers often lack pgrep, and macOS has no /proc. */
function childrenOf(pid: number): string {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .map((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1'))
      .join(' ');
  } catch {
    const { status, stdout } = spawnSync('pgrep', ['-P', String(pid)], { encoding: 'latin1' });
    return status === 0 ? stdout : '';
  }
}
