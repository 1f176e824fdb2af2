/** Applies a node's `restart` after the exit statuses that `restartOn` names. */
import { integer, list, oneOf, optional } from '../json.ts';
import { HEALTHY_MS, restartDelaysMs } from '../stack/lifecycle.ts';
import { formatDuration } from './duration.ts';
import type { ProgramNode } from './node.ts';
import type { SimNodeOptions } from './options.ts';

/** Reads a node's option `restart`. */
export const readRestart = optional(oneOf('no', 'on-failure', 'always'));

/** Reads the option `restartOn`. */
export const readRestartOn = optional(
  list((value) => {
    const status = integer(value);
    if (status >= 0 && status <= 255) return status;
    throw value.wrong('an exit status from 0 to 255');
  }),
);

/** Restarts one node with the pauses of `backtab up`. It is not asked about crashes. */
export class Restarter {
  readonly #node: ProgramNode;
  readonly #policy: SimNodeOptions['restart'];
  #beganMs = 0;
  /** The restarts since its last healthy life. */
  #count = 0;

  constructor(node: ProgramNode, policy: SimNodeOptions['restart']) {
    this.#node = node;
    this.#policy = policy;
  }

  /** Notes that a life begins. */
  began(): void {
    this.#beganMs = this.#node.run.now();
  }

  /** Notes that a life ends, in any way. */
  ended(): void {
    if (this.#node.run.now() - this.#beganMs > HEALTHY_MS) this.#count = 0;
  }

  /** Records a restart and returns the pause before it in milliseconds, if this exit gets one. */
  pauseAfter(status: number): number | undefined {
    const { run, name } = this.#node;
    if (!this.#isNamed(status) || !this.#isWanted(status)) return undefined;
    const ms = restartDelaysMs[this.#count++];
    if (ms === undefined) return undefined;
    const text = `exited with status ${status}, and restarted after ${formatDuration(ms)}`;
    if (!run.isOver) run.restarts.push({ node: name, status, timeMs: run.now(), text });
    this.#node.record('fault', text);
    return ms;
  }

  /** Says why an exit has got no restart, unless the node is one that is meant to end. */
  hintAfter(status: number): string | undefined {
    const { run, name } = this.#node;
    const [isNamed, isWanted] = [this.#isNamed(status), this.#isWanted(status)];
    if (isNamed && isWanted) {
      return `${name} has exited within ${HEALTHY_MS / 1000} s of each of ${restartDelaysMs.length} restarts, so it stays down, as under backtab up.`;
    }
    if (!isNamed && !isWanted && run.endsWith(this.#node)) return undefined;
    const key = isWanted ? '' : 'give it "restart": "on-failure", and ';
    return `If ${name} exits to be restarted, ${key}search with --restart-on ${status} (restartOn in JavaScript).`;
  }

  #isNamed(status: number): boolean {
    return this.#node.run.setup.restartOn?.includes(status) === true;
  }

  #isWanted(status: number): boolean {
    return this.#policy === 'always' || (this.#policy === 'on-failure' && status !== 0);
  }
}
