/** Clients that use the same keys at the same time and write down what they see, for judge_history. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '../../shim/src/disk/testing/random.ts';
import type { RaftdNode } from './raftd-node.ts';
import { Disconnected, RedisError, type RedisClient, type Reply } from './redis-client.ts';
import type { Operation, Workload } from './workloads.ts';

interface Event {
  process: number;
  type: string;
  readonly operation: string;
  readonly key: string;
  readonly value: string;
}

/** The history of all clients, in the order in which things happened. */
export class History {
  readonly #events: Event[] = [];

  add(process: number, type: string, operation: string, key: string, value: string): void {
    this.#events.push({ process, type, operation, key, value });
  }

  /** As judge_history reads it. */
  toString(): string {
    return this.#settled()
      .map(
        ({ process, type, operation, key, value }) =>
          `{:process ${process}, :type :${type}, :f :${operation}, :key "${key}", :value "${value}"}\n`,
      )
      .join('');
  }

  /**
   * The events with an end for each write of which no client was told whether it took effect: the judge
   * would have to try every moment for each of them, which takes for ever when there are many. Each
   * value is written once, so reads tell. What nobody has read has the same effect on what was read
   * as if it had not been; what somebody has read took effect before.
   */
  #settled(): readonly Event[] {
    const events = this.#events.map((event) => ({ ...event }));
    const shown = new Map<string, number>();
    events.forEach(({ type, operation, key, value }, at) => {
      if (type !== 'ok' || operation !== 'get') return;
      for (const word of value.split(' ')) {
        const written = `${key} ${word} `;
        if (!shown.has(written)) shown.set(written, at);
      }
    });
    let processes = 1 + events.reduce((most, { process }) => Math.max(most, process), 0);
    const begun = new Map<number, Event>();
    const later = new Map<number, Event[]>();
    events.forEach((event, at) => {
      if (event.type === 'invoke') begun.set(event.process, event);
      if (event.type !== 'info') return;
      const seen = shown.get(`${event.key} ${event.value}`);
      event.type = seen === undefined ? 'fail' : 'ok';
      if (seen === undefined || seen < at) return;
      // Its client went on meanwhile, so it gets one of its own.
      const own = begun.get(event.process);
      if (own !== undefined) own.process = processes;
      event.process = processes++;
      later.set(seen, [...(later.get(seen) ?? []), event]);
    });
    const moved = new Set([...later.values()].flat());
    return events.flatMap((event, at) => [
      ...(moved.has(event) ? [] : [event]),
      ...(later.get(at) ?? []),
    ]);
  }
}

/** What an answer says about an operation: `info` if nobody knows whether it takes effect. */
function outcomeOf(
  reply: Reply | undefined,
  reads: boolean,
  refusals: RegExp,
): 'ok' | 'fail' | 'info' {
  if (reply instanceof RedisError) {
    if (refusals.test(reply.message)) return 'fail';
    if (!reply.message.startsWith('UNCONFIRMED')) throw reply;
  } else if (reply !== undefined) {
    return 'ok';
  }
  return reads ? 'fail' : 'info';
}

/** What clients need of the test that runs them. */
export interface Supervisor {
  readonly history: History;
  /** The nodes that a client may connect to. */
  readonly nodes: readonly RaftdNode[];
  /** Resolves to whether the client goes on. It may wait first. */
  goesOn(): Promise<boolean>;
  /** Is told of each operation that has ended. */
  count(workload: Workload, operation: Operation, reply: Reply | undefined): void;
}

/** A client that asks one thing after the other, of any node that answers. */
export async function runClient(
  number: number,
  workload: Workload,
  random: Random,
  supervisor: Supervisor,
): Promise<void> {
  const { history } = supervisor;
  let connection: RedisClient | undefined;
  for (let count = 0; await supervisor.goesOn(); count++) {
    try {
      connection ??= await random.pick(supervisor.nodes).connect();
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
      await delay(20);
      continue;
    }
    const key = random.pick(workload.keys);
    const operation = random.pick(workload.operations);
    const reads = operation === 'get';
    const id = reads ? '' : `${number}.${count} `;
    history.add(number, 'invoke', operation, key, id);
    const name = { get: 'GET', append: 'APPEND', put: 'SET' }[operation];
    const words = reads ? [name, key] : [name, key, workload.valueOf(id)];
    const asked = connection;
    const timer = setTimeout(() => asked.close(), workload.patienceMs);
    let reply: Reply | undefined;
    try {
      reply = await asked.ask(...words);
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
    } finally {
      clearTimeout(timer);
    }
    const outcome = outcomeOf(reply, reads, workload.refusals);
    const seen = reads && typeof reply === 'string' ? workload.idsOf(reply) : id;
    history.add(number, outcome, operation, key, seen);
    supervisor.count(workload, operation, reply);
    if (outcome !== 'ok' || random.below(50) === 0) {
      connection.close();
      connection = undefined;
    }
  }
  connection?.close();
}
