/**
 * A storm makes faults coincide. Replication hides what one server forgets, and on a fast network no
 * round of a protocol is in flight for as long as a restart takes. So a storm slows the network down, and
 * restarts the servers when each has turned from one peer to another, and may owe something to both.
 *
 * Half of the storms come at the start of a run.
 */
import type { EventCount } from './model.ts';
import { Random } from './random.ts';

/** The share of seeds that are storms, if several servers can crash. */
const STORM_SHARE = 1 / 8;

/** The event of a message to another node than the last one. Only storms have faults at it. */
export const CHANGE_OF_PEER = 'change of peer';

/** Returns the events at which a seed has faults if it is a storm, and otherwise none. */
export function planStorm(
  seed: number,
  census: readonly EventCount[],
): (readonly [at: EventCount, index: number])[] {
  const random = new Random(seed, 'storm');
  if (!random.chance(STORM_SHARE)) return [];
  // The first message counts too.
  const changes = census.filter(({ event, count }) => event === CHANGE_OF_PEER && count > 1);
  const crashes = changes.filter(({ family }) => family !== 'network');
  const servers = new Set(crashes.map(({ node }) => node));
  if (servers.size < 2) return [];
  const { kind } = random.pick(crashes);
  // Nodes compete most at the start, before one has won or their timers have drifted apart.
  const progress = random.chance(1 / 2) ? 0 : random.fraction();
  const sparedChance = random.pick([0, 0, 1 / 3]);
  return changes.flatMap((at) => {
    const index = 2 + Math.floor(progress * (at.count - 1));
    if (at.family === 'network') return servers.has(at.node) ? [[at, index - 1]] : [];
    return at.kind === kind && !random.chance(sparedChance) ? [[at, index]] : [];
  });
}
