/** Disks that can be filled: small ones in memory, in a namespace that ends with the test. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireNamespaces } from '../../tests/support/requirements.ts';

const megabyte = Buffer.alloc(1 << 20);

/** One disk for each node, below one directory that only programs started here see. */
export class SmallDisks {
  readonly directory = mkdtempSync(join(tmpdir(), 'raftd-disks-'));
  readonly #holder: ChildProcess;

  private constructor(count: number, megabytes: number) {
    const script = `for i in $(seq ${count}); do
      mkdir "$0/$i" && mount -t tmpfs -o size=${megabytes}m tmpfs "$0/$i" || exit; done
      echo ready; exec cat`;
    this.#holder = spawn(
      'unshare',
      ['--map-root-user', '--mount', 'sh', '-c', script, this.directory],
      { stdio: ['pipe', 'pipe', 'inherit'] },
    );
  }

  static async mount(count: number, megabytes: number): Promise<SmallDisks> {
    requireNamespaces(['--mount']);
    const disks = new SmallDisks(count, megabytes);
    const { stdout } = disks.#holder;
    if (stdout === null) throw new Error('a program with a pipe has one');
    await Promise.race([once(stdout, 'data'), once(disks.#holder, 'exit')]);
    if (disks.#holder.exitCode !== null) throw new Error('the disks could not be mounted');
    return disks;
  }

  /** What comes before a command that is to see the disks. */
  get launcher(): readonly string[] {
    const target = String(this.#holder.pid);
    return ['nsenter', '--target', target, '--user', '--preserve-credentials', '--mount', '--'];
  }

  #filler(disk: number): string {
    return join('/proc', String(this.#holder.pid), 'root', this.directory, String(disk), 'filler');
  }

  /** Leaves no space on a disk. */
  fill(disk: number): void {
    const file = openSync(this.#filler(disk), 'a');
    try {
      // The last piece may fit in part.
      for (;;) writeSync(file, megabyte);
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'ENOSPC')) throw error;
    } finally {
      closeSync(file);
    }
  }

  /** Gives the space back. */
  free(disk: number): void {
    unlinkSync(this.#filler(disk));
  }

  unmount(): void {
    this.#holder.kill('SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }
}
