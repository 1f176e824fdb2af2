/** The load generator while it runs in the background, with the times of each write: see load.cc. */
import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { until } from '../../tests/support/until.ts';
import type { Load } from './load.ts';
import { host, loadGenerator, type Store } from './stores.ts';

/** The milliseconds of the load generator's clock. */
export const now = (): number => Number(process.hrtime.bigint()) / 1e6;

/** How the clients fared during some work. */
export interface Period {
  readonly milliseconds: number;
  readonly writesPerSecond: number;
  /** The longest that a write took which was in flight at any time of the period. */
  readonly slowestMs: number;
}

export class Trace implements Disposable {
  /** In the order of their answers. */
  readonly #writes: { readonly asked: number; readonly answered: number }[] = [];
  readonly #clients: number;
  readonly #generator: ChildProcess;

  /** Starts clients that write so many keys in turn. */
  constructor({ protocol, port }: Pick<Store, 'protocol' | 'port'>, load: Load, keys: number) {
    const args = [protocol, host, port, load.clients, load.bytes, 'trace', keys].map(String);
    const generator = spawn(loadGenerator, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    createInterface(generator.stdout).on('line', (line) => {
      const [asked = NaN, answered = NaN] = line.split(' ').map(Number);
      this.#writes.push({ asked, answered });
    });
    this.#clients = load.clients;
    this.#generator = generator;
  }

  /** Waits until so many more writes are answered. */
  async written(count: number): Promise<void> {
    const goal = this.#writes.length + count;
    await this.#until(() => this.#writes.length >= goal);
  }

  async during(work: () => Promise<unknown>): Promise<Period> {
    const start = now();
    await work();
    const end = now();
    // Each client has one write in flight at the end.
    await this.#until(
      () =>
        this.#writes.filter(({ asked, answered }) => asked <= end && answered > end).length >=
        this.#clients,
    );
    const writes = this.#writes.filter(({ asked, answered }) => asked <= end && answered > start);
    return {
      milliseconds: end - start,
      writesPerSecond: (1000 * (writes.length - this.#clients)) / (end - start),
      slowestMs: writes.reduce((most, { asked, answered }) => Math.max(most, answered - asked), 0),
    };
  }

  [Symbol.dispose](): void {
    this.#generator.kill('SIGKILL');
  }

  async #until(check: () => boolean): Promise<void> {
    await until('the writes are answered', () => {
      if (this.#generator.exitCode !== null) throw new Error('the load generator has failed');
      return check();
    });
  }
}
