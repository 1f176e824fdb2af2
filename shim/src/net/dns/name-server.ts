import type { IpAddress } from '../address.ts';
import { NetError } from '../errors.ts';
import { untilReady } from '../readiness.ts';
import type { Connection } from '../tcp/connection.ts';
import {
  type Answer,
  nameBytes,
  type Query,
  Rcode,
  readQuery,
  type ResourceRecord,
  Type,
  words,
  writeResponse,
} from './message.ts';

/** Queries in flight, of all datagrams or of one connection. More are dropped, or wait. */
const MAX_PENDING = 4096;

/** The reverse names of 127.0.0.1 and ::1, the only addresses that `getnameinfo` has names for. */
const localhostPointers = ['1.0.0.127.in-addr.arpa', `1${'.0'.repeat(31)}.ip6.arpa`];

const isLabel = (label: string): boolean => /^[\w-]+$/.test(label);

/** The root's SOA record. Its numbers are all 0, so no resolver caches a negative answer. */
const rootSoa: ResourceRecord = {
  type: Type.SOA,
  data: [...nameBytes('localhost'), ...nameBytes('nobody', 'invalid'), ...new Uint8Array(20)],
};

/** Whether a record has an address of 198.18.0.0/15, which stands for an outside name (outside.ts). */
const isStandIn = ({ type, data: [first, second] }: ResourceRecord): boolean =>
  type === Type.A && first === 198 && (second === 18 || second === 19);

/**
 * The name server that a node's /etc/resolv.conf names, for programs with a resolver of their own. It
 * binds no port: the stack hands it what no socket of the program takes. Each query is answered as
 * soon as its own lookup ends.
 */
export class NameServer {
  readonly #resolve: (name: string) => Promise<readonly IpAddress[]>;
  readonly #leaves: readonly string[];
  #pendingDatagrams = 0;

  /**
   * @param resolve - the lookup behind `getaddrinfo`
   * @param names - the names and patterns that it knows. Without them, no name exists only as a parent.
   */
  constructor(resolve: (name: string) => Promise<readonly IpAddress[]>, names?: readonly string[]) {
    this.#resolve = resolve;
    this.#leaves = names === undefined ? [] : [...names, ...localhostPointers];
  }

  /** Answers a datagram later. The caller may reuse its bytes immediately. */
  onDatagram(bytes: Uint8Array, reply: (response: Uint8Array) => void): void {
    if (this.#pendingDatagrams >= MAX_PENDING) return;
    this.#pendingDatagrams++;
    void this.#respond(bytes, reply).then(() => this.#pendingDatagrams--);
  }

  /** Answers the queries of a connection until the client ends it (RFC 7766). */
  admit(connection: Connection): void {
    void this.#serve(connection).then(() => connection.close());
  }

  async #serve(connection: Connection): Promise<void> {
    const pending = new Set<Promise<unknown>>();
    const reply = (response: Uint8Array): void => {
      if (connection.failed.ready() || connection.isSendShut) return;
      connection.send(Uint8Array.of(...words(response.length), ...response));
    };
    for (;;) {
      const [high = 0, low] = (await receive(connection, 2)) ?? [];
      const bytes = low === undefined ? undefined : await receive(connection, (high << 8) | low);
      if (bytes === undefined) break;
      const response: Promise<unknown> = this.#respond(bytes, reply).then(() =>
        pending.delete(response),
      );
      pending.add(response);
      if (pending.size >= MAX_PENDING) await Promise.race(pending);
      await untilReady(connection.writable);
    }
    await Promise.all(pending);
  }

  async #respond(bytes: Uint8Array, reply: (response: Uint8Array) => void): Promise<void> {
    const query = readQuery(bytes);
    if (query !== undefined) reply(writeResponse(query, await this.#answer(query)));
  }

  async #answer({ error, labels, type }: Query): Promise<Answer> {
    if (error !== undefined) return { rcode: error };
    try {
      const all = await this.#recordsOf(labels);
      const records = all.filter((record) => type === Type.ANY || record.type === type);
      return {
        rcode: Rcode.NOERROR,
        records,
        isOutside: all.some(isStandIn),
        ...(records.length === 0 && { authority: rootSoa }),
      };
    } catch (failure) {
      // REFUSED for a name that the policy forbids would make resolvers retry until their timeout.
      const isUnknown =
        failure instanceof NetError && ['ENOTFOUND', 'EINVAL', 'EACCES'].includes(failure.code);
      if (!isUnknown) return { rcode: Rcode.SERVFAIL };
      return { rcode: this.#isParent(labels) ? Rcode.NOERROR : Rcode.NXDOMAIN, authority: rootSoa };
    }
  }

  /** Whether names exist below this one. NXDOMAIN would deny those too (RFC 8020). */
  #isParent(labels: readonly string[]): boolean {
    const suffix = `.${labels.join('.').toLowerCase()}`;
    return labels.every(isLabel) && this.#leaves.some((name) => name.endsWith(suffix));
  }

  async #recordsOf(labels: readonly string[]): Promise<readonly ResourceRecord[]> {
    if (labels.length === 0) return [rootSoa];
    // The final dot keeps a name such as 10.0.0.1 from being read as an address.
    const name = `${labels.join('.')}.`;
    if (!labels.every(isLabel)) {
      throw new NetError('EINVAL', `"${name}" is not a host name`);
    }
    if (localhostPointers.includes(labels.join('.').toLowerCase()))
      return [{ type: Type.PTR, data: nameBytes('localhost') }];
    return (await this.#resolve(name)).map(({ family, parts }) =>
      family === 'ipv4'
        ? { type: Type.A, data: parts }
        : { type: Type.AAAA, data: words(...parts) },
    );
  }
}

/** The next bytes of a connection; undefined if it ends or fails before them. */
async function receive(connection: Connection, count: number): Promise<Uint8Array | undefined> {
  const bytes = new Uint8Array(count);
  for (let filled = 0; filled < count;) {
    await untilReady(connection.readable);
    const received = connection.receive(bytes.subarray(filled));
    if (received === 0) return undefined;
    filled += received;
  }
  return bytes;
}
