import { type Clock, sleep } from '../../../host/clock.ts';
import { inUse, OWNER_WAIT_MS } from '../ownership.ts';
import type { Store } from '../store.ts';
import type { LogPlace } from './log-place.ts';
import { findMark, type Backlog, type FoundMark } from './marks.ts';

/** The time between two looks at a log that an earlier owner's worker still has open. */
const PAUSE_MS = 50;

/**
 * Reads the log that an earlier owner has left, once that owner can no longer write to it.
 *
 * @returns undefined if the store has all commits
 * @throws DiskError EBUSY if the earlier owner keeps running
 */
export async function recoverLog(
  clock: Clock,
  store: Store,
  place: LogPlace,
): Promise<{ mark: FoundMark; backlog: Backlog } | undefined> {
  const deadline = clock.now() + OWNER_WAIT_MS;
  for (let mark = await findMark(store, place); mark !== undefined;) {
    const { directory, file } = mark;
    const bytes = (await directory.isOpen(file)) ? 'changing' : await directory.read(file);
    if (bytes === 'changing') {
      if (clock.now() >= deadline) throw inUse(store.name);
      await sleep(clock, PAUSE_MS);
    }
    // The earlier owner may have moved or deleted the mark until now.
    mark = await findMark(store, place);
    if (mark?.file !== file || bytes === 'changing') continue;
    return { mark, backlog: await mark.replay(bytes) };
  }
  return undefined;
}
