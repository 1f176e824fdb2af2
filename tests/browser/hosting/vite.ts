import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/**
 * Runs Vite's development server for the rest of a test. Resolves to the URL of its page.
 *
 * @param vite - The directory of its package.
 */
export function serveWithVite(
  t: TestContext,
  vite: string,
  cwd: string,
  ...args: string[]
): Promise<string> {
  const child = spawn(
    process.execPath,
    [join(vite, 'bin/vite.js'), ...args, '--host', '127.0.0.1', '--port', '0'],
    {
      cwd,
      stdio: ['ignore', 'pipe', 'inherit'],
      // With colours, as under CI=true, the address would not be one piece.
      env: { ...process.env, NO_COLOR: '1' },
    },
  );
  t.after(() => child.kill());
  return new Promise((resolve, reject) => {
    let printed = '';
    // Vite fails if its output is not read to the end.
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      printed += text;
      const [address] = /http:\/\/127\.0\.0\.1:\S+(?=\s)/.exec(printed) ?? [];
      if (address !== undefined) resolve(address);
    });
    child.on('exit', () => reject(new Error(printed)));
  });
}
