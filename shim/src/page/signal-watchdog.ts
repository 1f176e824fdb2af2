/**
 * Ends a node that never yields. The worker takes a signal in its event loop, and a program in an
 * endless loop keeps that from running.
 *
 * A linked kernel catches the signals that it has claimed last. For a shared kernel, see
 * wasi/processes/signal-tap.ts.
 */
import { signalBit, type SignalName } from '../common/signals.ts';
import { type Cancel, type Clock, every } from '../host/clock.ts';

const TICK_MS = 250;

/** How long a worker may be silent after a fatal signal, unless its node asks for longer. */
const PATIENCE_MS = 1000;

/** A node with a disk has data to lose, and its worker is also silent while it syncs that disk. */
const DISK_PATIENCE_MS = 5000;

/** Watches a worker from a signal that ends its program until the node has ended. */
export class SignalWatchdog {
  /** The signals that the program survives, as the worker has last reported. */
  caught = 0;

  readonly #clock: Clock;
  #patienceMs = PATIENCE_MS;
  readonly #ping: () => void;
  readonly #kill: (signal: SignalName) => void;
  readonly #signals = new Set<SignalName>();
  #stopTicking: Cancel | undefined;
  /** Counted in ticks, so that a page that was itself busy does not blame the worker. */
  #silentMs = 0;

  /** @param ping - asks the worker for an answer, which goes to {@link SignalWatchdog.answered} */
  constructor(clock: Clock, ping: () => void, kill: (signal: SignalName) => void) {
    this.#clock = clock;
    this.#ping = ping;
    this.#kill = kill;
  }

  /** Lets the worker be silent for at least this long, by default the time for a node with a disk. */
  allow(patienceMs = DISK_PATIENCE_MS): void {
    this.#patienceMs = Math.max(this.#patienceMs, patienceMs);
  }

  /** Notes that a signal whose default action is to terminate was posted to the worker. */
  watch(signal: SignalName): void {
    this.#signals.add(signal);
    if (this.#stopTicking !== undefined) return;
    this.#silentMs = 0;
    this.#stopTicking = every(this.#clock, TICK_MS, () => this.#tick());
  }

  /** Notes that the program has caught these signals. It may take its time to shut down. */
  forget(signals: number): void {
    for (const signal of this.#signals) {
      if ((signals & signalBit(signal)) !== 0) this.#signals.delete(signal);
    }
    if (this.#signals.size === 0) this.stop();
  }

  answered(): void {
    this.#silentMs = 0;
  }

  stop(): void {
    this.#stopTicking?.();
    this.#stopTicking = undefined;
  }

  #tick(): void {
    if (this.#silentMs === 0) this.#ping();
    this.#silentMs += TICK_MS;
    if (this.#silentMs <= this.#patienceMs) return;
    const fatal = [...this.#signals].find((signal) => (this.caught & signalBit(signal)) === 0);
    if (fatal !== undefined) this.#kill(fatal);
  }
}
