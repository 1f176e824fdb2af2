import { ManualHost, testHost } from '../../host/testing/hosts.ts';
import { FaultyCarrier } from '../carrier/faulty.ts';
import { MemoryCarrier } from '../carrier/memory.ts';
import { FaultControl } from '../carrier/fault-control.ts';
import type { Stack, StackOptions } from '../stack.ts';
import { memoryNetwork, type TestNetwork } from './placements.ts';
import { seededRandom } from './random.ts';

/** Faults of the carriers of one process; nodes by their address only. */
class CarrierFaults extends FaultControl<void> {
  readonly #carriers: readonly FaultyCarrier[];

  constructor(carriers: readonly FaultyCarrier[]) {
    super();
    this.#carriers = carriers;
  }

  protected publish(): void {
    for (const carrier of this.#carriers) carrier.apply(this.plan);
  }
}

/** A network in memory whose links can fail and whose time stands still unless it is moved. */
export class FaultyNetwork {
  readonly clock = new ManualHost();
  readonly faults: FaultControl<void>;
  readonly #network: TestNetwork;
  readonly #base: MemoryCarrier;
  readonly #random: () => number;
  readonly #carriers: FaultyCarrier[] = [];
  readonly #stacks = new Map<string, Stack>();

  /** @param seed - of the interleavings and the jitter */
  constructor(seed = 1) {
    this.#random = seededRandom(seed);
    this.#base = new MemoryCarrier(testHost, (count) => Math.floor(this.#random() * count));
    this.clock.fillRandom = (bytes) => {
      bytes.set(bytes.map(() => this.#random() * 256));
      return bytes;
    };
    this.#network = memoryNetwork(this.#base);
    this.faults = new CarrierFaults(this.#carriers);
  }

  /** A node; they get 10.0.0.1, 10.0.0.2 and so on. */
  async node(options: Partial<StackOptions> = {}): Promise<Stack> {
    const { clock } = this;
    const network = this.#network.name;
    const carrier = new FaultyCarrier(clock, this.#base, network);
    carrier.apply(this.faults.plan);
    this.#carriers.push(carrier);
    const stack = await this.#network.node({ carrier, host: clock, ...options });
    this.#stacks.set(stack.inspect().addresses[0] ?? '', stack);
    await this.settle();
    return stack;
  }

  /** Kills the node with that address, as `kill()` does: its peers see a reset. */
  kill(address: string): void {
    const stack = this.#stacks.get(address);
    if (stack !== undefined) this.#network.releaseLocks(stack);
  }

  /** Resolves when everything is delivered that no fault holds back. */
  async settle(): Promise<void> {
    do {
      for (let turn = 0; turn < 4; turn++) {
        await new Promise<void>((resolve) => void setImmediate(resolve));
      }
    } while (this.#base.isBusy);
  }

  /** Lets time pass. */
  advance(ms: number): Promise<void> {
    return this.clock.advance(ms, () => this.settle());
  }

  /** Lets time pass, a little at a time, until the promise is settled. */
  async passing<T>(promise: Promise<T>): Promise<T> {
    const progress = { settled: false };
    const done = (): void => {
      progress.settled = true;
    };
    promise.then(done, done);
    await this.settle();
    while (!progress.settled) await this.advance(10);
    return promise;
  }

  /** Ends the faults and the nodes. */
  async close(): Promise<void> {
    this.faults.heal();
    await this.#network.close();
  }
}
