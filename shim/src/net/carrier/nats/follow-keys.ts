import { type Cancel, every } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import type { Bucket, Change, News } from './engine.ts';

/** What part of the time in which leases expire may pass without news: each holder renews more often. */
const SILENCE = 1 / 3;

/** How long news may wait for one that is missing, in milliseconds. */
const GAP_TIMEOUT_MS = 1000;

/** How far this node's clock may be off the time of day that it had, in milliseconds: it stops in sleep. */
const MOST_DRIFT_MS = 1000;

/** After how long the server's time is asked for again, in milliseconds: no two clocks run alike. */
const CLOCK_MS = 3_600_000;

/**
 * Follows all keys of a bucket: what there is, and what changes, in order. Resolves when it has to begin
 * anew.
 *
 * A watch costs the server a consumer for each node, which is most of its work. So the node goes over to
 * what the server tells everybody, as soon as it hears that and a change on the watch has shown the
 * server's time. With something missing, after a silence or sleep, and every hour, it begins anew.
 *
 * @param begun - is given what ends it
 */
export async function followKeys(
  host: Host,
  bucket: Bucket,
  take: (change: Change) => void,
  begun: (stop: () => void) => void,
): Promise<void> {
  const silenceMs = bucket.expiryMs * SILENCE;
  let finish: () => void = () => undefined;
  const finished = new Promise<undefined>((resolve) => {
    finish = () => {
      isFinished = true;
      resolve(undefined);
    };
  });
  let revision = 0;
  /** The server's time less this node's, once the watch is over; until then news wait. */
  let ahead: number | undefined;
  const waiting: News[] = [];
  const begunAt = host.now();
  let heardAt = begunAt;
  let dayTime = 0;
  let cancelGapTimeout: Cancel | undefined;
  let isFinished = false;
  /** News that came before those that they follow: the server mixes up a few under load. */
  const early = new Map<number, News>();
  const hear = (news: News): void => {
    const now = host.now();
    if (ahead === undefined) {
      waiting.push(news);
      return;
    }
    // What comes after a silence may be old, and only the watch tells how old.
    const isAdrift = Math.abs(host.systemTime() - now - dayTime) > MOST_DRIFT_MS;
    if (isFinished || isAdrift || now - heardAt > silenceMs || now - begunAt > CLOCK_MS) {
      finish();
      return;
    }
    if (news.revision <= revision) return;
    early.set(news.revision, news);
    for (let next = early.get(revision + 1); next; next = early.get(revision + 1)) {
      early.delete(++revision);
      take({ ...next, isUpdate: true, created: new Date(now + ahead) });
      heardAt = now;
      cancelGapTimeout?.();
      cancelGapTimeout = undefined;
    }
    if (early.size > 0) cancelGapTimeout ??= host.after(GAP_TIMEOUT_MS, finish);
  };
  const stopHearing = bucket.hear(hear);
  let stopProbing: Cancel | undefined;
  let stopWatching: () => void = () => undefined;
  begun(() => {
    stopWatching();
    finish();
  });
  try {
    const watch = bucket.kv.watch();
    stopWatching = () => {
      watch.then((entries) => entries.stop()).catch(() => undefined);
    };
    // The question may have gone with a lost connection.
    const entries = await Promise.race([watch, finished]);
    if (entries === undefined) return;
    for await (const entry of entries) {
      // Entries that are still queued may be those of a bucket that has been replaced.
      // oxlint-disable-next-line typescript/no-unnecessary-condition -- `finish` sets it
      if (isFinished) break;
      take(entry);
      revision = entry.revision;
      const [first] = waiting;
      if (entry.isUpdate && first !== undefined && first.revision <= revision) {
        const now = host.now();
        // It was made after the beginning, so it is no older than that. The program may have computed.
        if (now - begunAt <= silenceMs) ahead = entry.created.getTime() - now;
        break;
      }
    }
    entries.stop();
    if (ahead === undefined) return;
    heardAt = host.now();
    dayTime = host.systemTime() - heardAt;
    const isSilent = (): boolean => host.now() - heardAt > silenceMs;
    stopProbing = every(host, silenceMs, () => {
      if (!isSilent()) return;
      // While nothing gets through, a watch would be in vain. What waited on the line comes first.
      const answered = (): void => {
        if (isSilent()) finish();
      };
      bucket.state().then(answered, () => undefined);
    });
    for (const news of waiting.splice(0)) hear(news);
    await finished;
  } finally {
    isFinished = true;
    stopProbing?.();
    cancelGapTimeout?.();
    stopHearing();
  }
}
