/** Runs a command with `--watch` in a folder whose files a test edits. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { backtabCommand } from '../../release/installed.ts';

/** Writes files as many editors do, by a rename. */
export function save(folder: string, files: Record<string, string | Uint8Array>): void {
  for (const [name, contents] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}~`, contents);
    renameSync(`${path}~`, path);
  }
}

export class Watching {
  readonly process: ChildProcessWithoutNullStreams;
  /** Both streams, since the last edit. */
  output = '';
  readonly #folder: string;
  readonly #closed: Promise<unknown>;
  #onoutput = (): void => undefined;

  /** @param args - A string is split at its spaces. */
  constructor(
    context: TestContext,
    folder: string,
    args: string | readonly string[],
    env = process.env,
  ) {
    this.#folder = folder;
    const words = typeof args === 'string' ? args.split(' ') : args;
    this.process = spawn(process.execPath, [backtabCommand, ...words], { cwd: folder, env });
    this.#closed = once(this.process, 'close');
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
        this.#onoutput();
      });
    }
    context.after(async () => {
      if (!context.passed) context.diagnostic(this.output);
      await this.end('SIGHUP');
    });
  }

  /** Resolves when the output has all these texts. */
  says(...texts: string[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onoutput = () => {
        if (texts.every((text) => this.output.includes(text))) resolve();
      };
      this.#onoutput();
      void this.#closed.then(() => reject(new Error(`it ended without saying ${texts.join()}`)));
    });
  }

  /** Saves files, and waits for the texts that follow. */
  edit(files: Record<string, string | Uint8Array>, ...texts: string[]): Promise<void> {
    this.output = '';
    save(this.#folder, files);
    return this.says(...texts);
  }

  /** Resolves to the status, once no process has the output open. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    this.process.kill(signal);
    await this.#closed;
    return this.process.exitCode;
  }
}
