import { formatAddress, hostAddress, parseAddress } from '../address.ts';
import { type DirectoryNode, isName } from '../directory/directory.ts';

/**
 * What is wrong with the way from one node to another. Nodes by their name or IPv4 address; `*` is any.
 */
export interface LinkFault {
  readonly from: string;
  readonly to: string;
  /** Whether nothing gets through: connections' frames are held, handshakes and datagrams dropped. */
  readonly cut?: boolean;
  /** How long each frame takes at least, in milliseconds. */
  readonly delayMs?: number;
  /** How much longer it may take, at random; frames of one channel stay in order. */
  readonly jitterMs?: number;
}

/** Everything that is wrong with a network at one moment. */
export interface FaultPlan {
  /** Entries for the same way add up; where two differ, the later one counts. */
  readonly links: readonly LinkFault[];
  /** The nodes that neither send nor receive until they go on. */
  readonly frozen: readonly string[];
}

/** A network with nothing wrong. */
export const noFaults: FaultPlan = { links: [], frozen: [] };

/** The longest delay that a plan may ask for, in milliseconds. */
const MAX_DELAY_MS = 3_600_000;

/** What is wrong with the way between two nodes. */
export function faultOf(plan: FaultPlan, from: string, to: string): LinkFault {
  const isNamed = (pattern: string, node: string): boolean => pattern === '*' || pattern === node;
  return plan.links
    .filter((link) => isNamed(link.from, from) && isNamed(link.to, to))
    .reduce<LinkFault>((sum, fault) => ({ ...sum, ...fault, from, to }), { from, to });
}

/** The plan with addresses in place of names; what names no node of these is left out. */
export function withAddresses(plan: FaultPlan, nodes: readonly DirectoryNode[]): FaultPlan {
  const hosts = new Map(nodes.map(({ name, host }) => [name, host]));
  const addresses = (node: string): string[] => {
    if (!isName(node)) return [node];
    const host = hosts.get(node);
    return host === undefined ? [] : [formatAddress(hostAddress('ipv4', host))];
  };
  return {
    links: plan.links.flatMap((link) =>
      addresses(link.from).flatMap((from) =>
        addresses(link.to).map((to) => ({ ...link, from, to })),
      ),
    ),
    frozen: plan.frozen.flatMap(addresses),
  };
}

/**
 * Checks what is said to be a plan.
 *
 * @throws TypeError that names the value that is wrong and the form it must have
 */
export function checkPlan(value: unknown): asserts value is FaultPlan {
  const { links, frozen } = fieldsOf(value);
  if (!Array.isArray(links) || !Array.isArray(frozen)) {
    throw new TypeError('a plan of faults has links and frozen nodes');
  }
  for (const link of links) {
    const { from, to, cut, delayMs, jitterMs } = fieldsOf(link);
    for (const node of [from, to]) if (node !== '*') checkNode(node);
    if (cut !== undefined && typeof cut !== 'boolean') throw new TypeError('cut is true or false');
    for (const delay of [delayMs, jitterMs]) {
      if (delay === undefined) continue;
      if (typeof delay !== 'number' || !(delay >= 0 && delay <= MAX_DELAY_MS)) {
        throw new TypeError(`a delay is a number of milliseconds from 0 to ${MAX_DELAY_MS}`);
      }
    }
  }
  for (const node of frozen) checkNode(node);
}

function checkNode(value: unknown): void {
  if (typeof value === 'string' && (isName(value) || parseAddress(value)?.family === 'ipv4'))
    return;
  throw new TypeError(`${String(value)} is neither a node's name nor its IPv4 address`);
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  // What is no object has no field; what is one may have any.
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
