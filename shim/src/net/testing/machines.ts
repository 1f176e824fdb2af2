import type { Host } from '../../host/host.ts';
import { randomId } from '../../host/random.ts';
import { testHost } from '../../host/testing/hosts.ts';
import { MemoryCarrier } from '../carrier/memory.ts';
import { reachByNats } from '../carrier/nats/index.ts';
import type { Reach } from '../carrier/reach.ts';
import { type LockHolder, MemoryLocks } from '../../host/locks.ts';
import { Stack, type StackOptions } from '../stack.ts';
import { Line } from './line.ts';
import type { NatsServer } from './nats-server.ts';

/** What the nodes of one machine share. */
interface Machine {
  readonly host: Host;
  readonly id: string;
  readonly carrier: MemoryCarrier;
  readonly locks: MemoryLocks;
}

/** What a node has on its machine. */
interface Place {
  readonly machine: string;
  readonly reach: Reach;
  readonly line: Line;
  readonly locks: LockHolder;
}

/** Nodes of one network on several machines, each node with a line of its own to the server. */
export class Machines {
  readonly network = `test-${randomId(testHost).slice(0, 8)}`;
  readonly #server: NatsServer;
  readonly #delayMs: number;
  readonly #machines = new Map<string, Machine>();
  readonly #places = new Map<Stack, Place>();
  /** What is left of dead nodes. */
  readonly #remains: { readonly line: Line; readonly ended: Promise<void> }[] = [];

  /** @param delayMs - how long each line takes, in each direction */
  constructor(server: NatsServer, delayMs = 0) {
    this.#server = server;
    this.#delayMs = delayMs;
  }

  /** Cuts the lines of a machine's nodes to the server. */
  cut(machine: string): void {
    for (const { line } of this.#placesOn(machine)) line.cut();
  }

  /** Lets them through again. */
  mend(machine: string): void {
    for (const { line } of this.#placesOn(machine)) line.mend();
  }

  /** A node on the machine of that name. */
  async node(machine: string, options: Partial<StackOptions> = {}): Promise<Stack> {
    const { id, carrier: near, locks: all } = this.#machine(machine);
    const own = all.holder();
    const line = await Line.to(this.#server.url, this.#delayMs);
    let reach: Reach | undefined;
    try {
      const { network } = this;
      const place = { host: testHost, id, carrier: near, locks: own, secret: machine };
      reach = await reachByNats(network, place, { nats: line.url });
      const { carrier, locks } = reach;
      const stack = await Stack.create({
        host: testHost,
        ...{ network, carrier, locks },
        log: () => undefined,
        ...options,
      });
      this.#places.set(stack, { machine, reach, line, locks: own });
      return stack;
    } catch (error) {
      await reach?.close();
      await line.close();
      throw error;
    }
  }

  /** Ends a node as its program's end does, or as `kill()`. */
  async end(stack: Stack, how: 'exit' | 'kill'): Promise<void> {
    await stack.close(how);
    const place = this.#places.get(stack);
    this.#places.delete(stack);
    await place?.reach.close();
    await place?.line.close();
  }

  /** Ends a node as the death of its tab does: without a word to the server. */
  crash(stack: Stack): void {
    const place = this.#places.get(stack);
    if (place === undefined) return;
    place.line.cut();
    place.locks.releaseAll();
    this.#remains.push({ line: place.line, ended: this.end(stack, 'kill') });
  }

  /** Ends a machine with all of its nodes. The next node on it is one of a new life. */
  fail(machine: string): void {
    this.#machines.delete(machine);
    for (const [stack, place] of [...this.#places])
      if (place.machine === machine) this.crash(stack);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#places.keys()].map((stack) => this.end(stack, 'kill')));
    // Ending takes longest for those who cannot say good-bye.
    for (const { line } of this.#remains) line.mend();
    await Promise.all(this.#remains.map(({ ended }) => ended));
  }

  #machine(name: string): Machine {
    let machine = this.#machines.get(name);
    if (machine === undefined) {
      machine = {
        host: testHost,
        id: randomId(testHost),
        carrier: new MemoryCarrier(testHost),
        locks: new MemoryLocks(testHost),
      };
      this.#machines.set(name, machine);
    }
    return machine;
  }

  #placesOn(machine: string): readonly Place[] {
    return [...this.#places.values()].filter((place) => place.machine === machine);
  }
}
