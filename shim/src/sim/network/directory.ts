import type { Clock } from '../../host/clock.ts';
import { MemoryLocks, type LockHolder } from '../../host/locks.ts';
import { formatAddress, hostAddress } from '../../net/address.ts';
import { resourceName } from '../../net/directory/directory.ts';

/** The id under which all machines are listed. Those of their programs change at each restart. */
const NO_PROGRAM = '0'.repeat(32);

/** No node waits for a lock: a life releases its locks before the next one starts. */
const noWaiting: Clock = { now: () => 0, after: () => () => undefined };

/**
 * The directory of a simulated network. It tells a node no more than DNS and the network would:
 *
 * - Every machine keeps its name and address while its program is down.
 * - No node is told which ports listen.
 * - No node is told that another has died. It learns that from frames, which a partition holds back.
 */
export class SimDirectory {
  /** The machines and their listening ports, for a test that waits for one. */
  readonly withListeners: Pick<LockHolder, 'query'>;
  readonly #network: string;
  readonly #locks = new MemoryLocks(noWaiting);
  /** The names of the locks that stand for the machines. */
  readonly #entries: string[] = [];

  constructor(network: string) {
    this.#network = network;
    const observer = this.#locks.holder();
    const listeners = resourceName('tcp', network);
    this.withListeners = {
      query: async (prefix) =>
        [...this.#entries, ...(await observer.query(listeners))].filter((name) =>
          name.startsWith(prefix),
        ),
    };
  }

  /** Lists a machine. */
  add(name: string, number: number): void {
    const address = formatAddress(hostAddress('ipv4', number));
    this.#entries.push(
      resourceName('ip', this.#network, address),
      resourceName('host', this.#network, NO_PROGRAM, address, name),
    );
  }

  /** Creates the holder of one life's locks. */
  holder(): LockHolder {
    const holder = this.#locks.holder();
    return {
      acquire: (name) => holder.acquire(name, 0),
      release: (name) => holder.release(name),
      releaseAll: () => holder.releaseAll(),
      watch: () => () => undefined,
      query: (prefix) => Promise.resolve(this.#entries.filter((name) => name.startsWith(prefix))),
    };
  }
}
