/**
 * How anybody of the origin can look at a network's nodes, as `ss` and `ip addr` do on a machine: the
 * directory says who is there, and each node that is asked says what it knows of itself.
 */
import type { Host } from '../../host/host.ts';
import { randomId } from '../../host/random.ts';
import { formatAddress, parseSocketAddress, sameAddress } from '../address.ts';
import type { Carrier, Channel } from '../carrier/carrier.ts';
import { type Counters, newCounters } from '../counters.ts';
import { nodeAddress, readDirectory, resourceName } from './directory.ts';
import type { LockHolder } from '../../host/locks.ts';

/** How long a node may take to answer, in milliseconds; a busy or frozen one does not. */
const ANSWER_TIMEOUT_MS = 250;

/** A snapshot of a node's sockets. Socket addresses look like `10.0.0.1:80` or `[fd00:b7ab::1]:80`. */
export interface StackInfo {
  /** The name of the node's network. */
  readonly network: string | undefined;
  /** The node's name. */
  readonly name: string | undefined;
  /** The node's IPv4 and IPv6 address. The list is empty if the node has no network. */
  readonly addresses: readonly string[];
  /** The TCP listeners, each with its backlog and the number of connections waiting to be accepted. */
  readonly listeners: readonly {
    readonly local: string;
    readonly backlog: number;
    readonly waiting: number;
  }[];
  /** The local addresses of the UDP sockets that are bound and not connected. Left out if there are none. */
  readonly udp?: readonly string[];
  /** The TCP connections. `sent`, `received` and both queues are counted in bytes. */
  readonly connections: readonly {
    readonly local: string;
    readonly remote: string;
    /** The TCP state, such as `established` or `close-wait`. */
    readonly state: string;
    /** Bytes sent. */
    readonly sent: number;
    readonly received: number;
    readonly sendQueue: number;
    readonly receiveQueue: number;
  }[];
  /** Counters of dropped frames, by cause. */
  readonly counters: Readonly<Counters>;
}

/** A node, as reported by `inspect`. */
export interface NodeInfo {
  /** The node's name. */
  readonly name: string;
  /** The node's IPv4 and IPv6 address. */
  readonly addresses: readonly string[];
  /** The addresses that the node listens on, such as `10.0.0.1:80`. */
  readonly listening: readonly string[];
  /** The node's sockets and counters, or `undefined` if it is frozen or too busy to answer. */
  readonly stack: StackInfo | undefined;
}

/** The answer of one node: what its stack's inspect() gives, under the node's id. */
interface Answer {
  readonly node: string;
  readonly stack: StackInfo;
}

/** What an answer looks like: an example of each field. */
const exampleAnswer = {
  node: '',
  stack: {
    network: '',
    name: '',
    addresses: [''],
    listeners: [{ local: '', backlog: 0, waiting: 0 }],
    connections: [
      { local: '', remote: '', state: '', sent: 0, received: 0, sendQueue: 0, receiveQueue: 0 },
    ],
    counters: newCounters(),
  },
} satisfies Answer;

/** The channel on which a network's nodes are asked. A question is the token of its own channel. */
function questionChannel(network: string): string {
  return resourceName('inspect', network);
}

function answerChannel(network: string, token: string): string {
  return resourceName('inspection', network, token);
}

/**
 * Lets a node answer whoever asks.
 *
 * @returns the channel, which the caller closes
 */
export function answerInspections(
  carrier: Carrier,
  network: string,
  node: string,
  inspect: () => StackInfo,
): Channel {
  return carrier.open(questionChannel(network), (question) => {
    const token = question instanceof ArrayBuffer ? new TextDecoder().decode(question) : '';
    if (!/^[0-9a-f]{32}$/.test(token)) return;
    const channel = carrier.open(answerChannel(network, token), () => undefined);
    const answer: Answer = { node, stack: inspect() };
    channel.post(new TextEncoder().encode(JSON.stringify(answer)).buffer);
    channel.close();
  });
}

/** What a network is looked at through. */
export interface InspectionOptions {
  readonly carrier: Carrier;
  readonly locks: Pick<LockHolder, 'query'>;
  readonly host: Host;
}

/** Looks at a network, by order of addresses. Takes no part in it. */
export async function inspectNetwork(
  network: string,
  { carrier, locks, host }: InspectionOptions,
): Promise<readonly NodeInfo[]> {
  const answers = new Map<string, StackInfo>();
  const token = randomId(host);
  const { promise: answered, resolve } = Promise.withResolvers<undefined>();
  let expected = Infinity;
  const mine = carrier.open(answerChannel(network, token), (message) => {
    const answer = decodeAnswer(message);
    if (answer !== undefined) answers.set(answer.node, answer.stack);
    if (answers.size >= expected) resolve(undefined);
  });
  const question = carrier.open(questionChannel(network), () => undefined);
  const stopWaiting = host.after(ANSWER_TIMEOUT_MS, () => resolve(undefined));
  try {
    question.post(new TextEncoder().encode(token).buffer);
    const { nodes, listeners } = await readDirectory(locks, network);
    expected = nodes.length;
    if (answers.size < expected) await answered;
    const listening = [...listeners].map((text) => ({ text, at: parseSocketAddress(text) }));
    return nodes
      .toSorted((a, b) => a.host - b.host)
      .map((node) => {
        const addresses = [nodeAddress(node, 'ipv4'), nodeAddress(node, 'ipv6')];
        const isHere = ({ at }: (typeof listening)[number]): boolean =>
          at !== undefined && addresses.some((address) => sameAddress(address, at.address));
        return {
          name: node.name,
          addresses: addresses.map(formatAddress),
          listening: listening.filter(isHere).map(({ text }) => text),
          stack: answers.get(node.id),
        };
      });
  } finally {
    stopWaiting();
    question.close();
    mine.close();
  }
}

function decodeAnswer(message: unknown): Answer | undefined {
  if (!(message instanceof ArrayBuffer)) return undefined;
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(message));
    if (!isLike(value, exampleAnswer)) return undefined;
    // cast: it has every required field of an answer, each of the right type.
    const answer = value as Answer;
    return isLike(answer.stack.udp ?? [], ['']) ? answer : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a value has all that the example has, in the same types; lists may be of any length. */
function isLike(value: unknown, example: unknown): boolean {
  if (Array.isArray(example)) {
    return Array.isArray(value) && value.every((item) => isLike(item, example[0]));
  }
  if (typeof example !== 'object' || example === null) return typeof value === typeof example;
  if (typeof value !== 'object' || value === null) return false;
  const fields = new Map(Object.entries(value));
  return Object.entries(example).every(([key, field]) => isLike(fields.get(key), field));
}
