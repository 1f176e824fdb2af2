/**
 * In Chromium, extents are stored as Blobs, because a part of a Blob can be read by itself.
 *
 * A Blob cannot be closed. Until it is garbage-collected, one that was written keeps its copy of the data
 * in the browser's memory, and the file of a deleted record keeps its share of the quota. The collector sees
 * only a small object, so this module tells it more.
 */
import { applyPressure } from '../../../memory-pressure.ts';

/** Discarded bytes from which a removal starts a collection. */
const EAGER_BYTES = 16 << 20;

/** The first and largest buffer that provokes a collection. */
const MIN_PRESSURE_BYTES = 128 << 20;
const MAX_PRESSURE_BYTES = 1 << 30;

/** The waits for a collection, each after a larger buffer. */
const waitsMs = [50, 100, 200, 400, 1250, 3000];

/** Chromium deletes the files of collected Blobs up to 5 s later. */
const DELETION_DELAY_MS = 6000;

/** Blobs that were discarded between two deletions. It is collected with the last of them. */
interface Generation {
  bytes: number;
}

/* oxlint-disable eslint-js/no-restricted-syntax -- All nodes of a thread share its collector. */
let generation: Generation = { bytes: 0 };
/** The earlier generations, which may hold the file of a deleted record: their collection, and their bytes. */
const holders = new Map<Promise<void>, number>();
let heldBytes = 0;
let collectedAt = -Infinity;
let collecting: Promise<unknown> | undefined;
/* oxlint-enable eslint-js/no-restricted-syntax */
/** What lives as long as each Blob. */
const companions = new WeakMap<Blob, Generation | ArrayBuffer>();
const finalizers = new FinalizationRegistry<(value: undefined) => void>((resolve) =>
  resolve(undefined),
);

/**
 * Whether this is Chromium. Firefox keeps the file of a deleted Blob long after a collection, and WebKit
 * refuses Blobs in a private window.
 */
export function storesBlobs(): boolean {
  return 'userAgentData' in navigator;
}

/** Notes that a Blob from a read is no longer used. */
export function discard(blob: Blob): void {
  generation.bytes += blob.size;
  companions.set(blob, generation);
}

/** The same for one that was written. An untouched buffer of its size shows its memory to the collector. */
export function discardWritten(blob: Blob): void {
  const buffer = applyPressure(blob.size);
  if (buffer !== undefined) companions.set(blob, buffer);
}

/**
 * Notes that a commit has deleted or replaced file data.
 *
 * @param isRemoval - whether the user expects free space from that
 * @returns the collection, if this starts one
 */
export function noteDeletion(isRemoval: boolean): Promise<void> | undefined {
  if (generation.bytes !== 0) endGeneration();
  return isRemoval && heldBytes >= EAGER_BYTES ? collect() : undefined;
}

/** Whether a part of the quota may become free after {@link collect}. */
export function mayHoldSpace(): boolean {
  return holders.size !== 0 || collecting !== undefined || isDeletionDue();
}

/** Whether Chromium may still be about to delete the files of collected Blobs. */
export function isDeletionDue(): boolean {
  // oxlint-disable-next-line no-restricted-globals -- Chromium's timer runs in real time.
  return performance.now() - collectedAt < DELETION_DELAY_MS;
}

/** Resolves when the Blobs that may hold space have been collected, or after 5 s. */
export async function collect(): Promise<void> {
  await collecting;
  if (holders.size !== 0) collecting ??= provoke().finally(() => (collecting = undefined));
  await collecting;
}

/** Allocates ever larger buffers until the collector has taken the present holders. */
async function provoke(): Promise<void> {
  const awaited = [...holders.keys()];
  const collected = Promise.all(awaited).then(() => true);
  for (const [attempt, waitMs] of waitsMs.entries()) {
    applyPressure(Math.min(MIN_PRESSURE_BYTES * 2 ** attempt, MAX_PRESSURE_BYTES));
    // oxlint-disable-next-line no-restricted-globals -- The collector runs in real time.
    const timeout = new Promise<false>((resolve) => setTimeout(resolve, waitMs, false));
    if (await Promise.race([collected, timeout])) return;
  }
  // Another wait would not help.
  for (const holder of awaited) forget(holder);
}

function endGeneration(): void {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  finalizers.register(generation, resolve);
  holders.set(promise, generation.bytes);
  heldBytes += generation.bytes;
  generation = { bytes: 0 };
  void promise.then(() => {
    forget(promise);
    // oxlint-disable-next-line no-restricted-globals -- The same clock as in `isDeletionDue`.
    collectedAt = performance.now();
  });
}

function forget(holder: Promise<void>): void {
  heldBytes -= holders.get(holder) ?? 0;
  holders.delete(holder);
}
