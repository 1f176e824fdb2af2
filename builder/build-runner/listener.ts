/** The socket of a build's runner. Most builds run no program, so the runner starts with the first. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Linux allows 107 bytes for the whole path of a socket. */
const longestDirectory = 70;

/**
 * Offers a runner to the builds that this process starts, until it exits. Only this user can reach it.
 *
 * @param prefix where sdk/cross/running.sh writes the script that starts the runner
 * @returns the variable that those builds need
 */
export function offerRunner(prefix: string): { BACKTAB_RUNNER: string } {
  const temporary = resolve(tmpdir());
  const parent = Buffer.byteLength(temporary) > longestDirectory ? '/tmp' : temporary;
  const directory = mkdtempSync(join(parent, 'backtab-runner-'));
  const path = join(directory, 'socket');
  let runner: ChildProcess | undefined;

  const startRunner = (): ChildProcess => {
    // Detached, because the terminal's signals reach each program through its client.
    const child = spawn(join(prefix, 'share/backtab/bin/runner'), {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      detached: true,
    });
    // Its clients report their closed connections, and the next one gets a new runner.
    for (const event of ['error', 'exit']) child.on(event, () => (runner = undefined));
    child.unref();
    child.channel?.unref();
    return child;
  };
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    (runner ??= startRunner()).send('client', socket, (error) => error && socket.destroy());
  });
  // A client that cannot connect starts a runner of its own.
  server.on('error', () => undefined);
  server.listen(path).unref();
  process.on('exit', () => {
    runner?.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  });
  return { BACKTAB_RUNNER: path };
}
