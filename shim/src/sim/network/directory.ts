import type { Clock } from '../../host/clock.ts';
import { MemoryLocks, type LockHolder } from '../../host/locks.ts';
import { formatAddress, hostAddress } from '../../net/address.ts';
import { resourceName } from '../../net/directory/directory.ts';

/** The id under which a machine is listed while no program runs on it. */
const NO_PROGRAM = '0'.repeat(32);

/** No node waits for a lock: a life releases its locks before the next one starts. */
const noWaiting: Clock = { now: () => 0, after: () => () => undefined };

/**
 * The directory of a simulated network. It tells a node no more than DNS and the network would:
 *
 * - Every machine keeps its name and address while its program is down.
 * - No node is told that another has died. It learns that from frames, which a partition holds back.
 */
export class SimDirectory {
  readonly #network: string;
  readonly #locks = new MemoryLocks(noWaiting);
  readonly #machines: { readonly lease: string; readonly entry: string }[] = [];

  constructor(network: string) {
    this.#network = network;
  }

  /** Lists a machine. */
  add(name: string, number: number): void {
    const address = formatAddress(hostAddress('ipv4', number));
    this.#machines.push({
      lease: resourceName('ip', this.#network, address),
      entry: resourceName('host', this.#network, NO_PROGRAM, address, name),
    });
  }

  /** Creates the holder of one life's locks. */
  holder(): LockHolder {
    const holder = this.#locks.holder();
    return {
      acquire: (name) => holder.acquire(name, 0),
      release: (name) => holder.release(name),
      releaseAll: () => holder.releaseAll(),
      watch: () => () => undefined,
      query: async (prefix) => {
        const held = await holder.query('');
        const down = this.#machines.filter(({ lease }) => !held.includes(lease));
        const all = [...held, ...down.flatMap(({ lease, entry }) => [lease, entry])];
        return all.filter((name) => name.startsWith(prefix));
      },
    };
  }
}
