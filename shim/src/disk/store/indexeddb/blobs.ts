/**
 * In Chromium, extents are stored as Blobs, because a part of a Blob can be read by itself.
 *
 * A Blob cannot be closed. Until it is garbage-collected, one that was written keeps its copy of the data
 * in the browser's memory, and the file of a deleted record keeps its share of the quota. The collector sees
 * only a small object, so this module tells it more.
 */

/** Discarded bytes from which a removal starts a collection. */
const EAGER_BYTES = 16 << 20;

/** The first and largest buffer that provokes a collection. */
const MIN_PRESSURE_BYTES = 128 << 20;
const MAX_PRESSURE_BYTES = 1 << 30;

/** The waits for a collection, each after a larger buffer. */
const waitsMs = [50, 100, 200, 400, 1250, 3000];

/** Blobs that were discarded since the last collection began. It is collected with the last of them. */
interface Generation {
  bytes: number;
  /** Whether a record has been deleted since, whose file one of them may hold. */
  mayHoldSpace: boolean;
}

/* oxlint-disable eslint-js/no-restricted-syntax -- All nodes of a thread share its collector. */
let generation: Generation = { bytes: 0, mayHoldSpace: false };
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
  companions.set(blob, new ArrayBuffer(blob.size));
}

/**
 * Notes that a commit has deleted or replaced file data.
 *
 * @param isRemoval - whether the user expects free space from that
 */
export function noteDeletion(isRemoval: boolean): void {
  generation.mayHoldSpace = generation.bytes !== 0;
  if (isRemoval && generation.bytes >= EAGER_BYTES) void collect();
}

/** Whether {@link collect} may free a part of the quota. */
export function mayHoldSpace(): boolean {
  return generation.mayHoldSpace || collecting !== undefined;
}

/** Resolves when the discarded Blobs have been collected, or after 5 s. */
export async function collect(): Promise<void> {
  await collecting;
  if (generation.mayHoldSpace) collecting = provoke().finally(() => (collecting = undefined));
  await collecting;
}

/** Allocates ever larger buffers until the collector has taken the present generation. */
async function provoke(): Promise<void> {
  const collected = endGeneration().then(() => true);
  for (const [attempt, waitMs] of waitsMs.entries()) {
    allocate(Math.min(MIN_PRESSURE_BYTES * 2 ** attempt, MAX_PRESSURE_BYTES));
    // oxlint-disable-next-line no-restricted-globals -- The collector runs in real time.
    const timeout = new Promise<false>((resolve) => setTimeout(resolve, waitMs, false));
    if (await Promise.race([collected, timeout])) return;
  }
}

/** Resolves when it has been collected. A suspended async function could keep it alive. */
function endGeneration(): Promise<void> {
  const ended = generation;
  generation = { bytes: 0, mayHoldSpace: false };
  const { promise, resolve } = Promise.withResolvers<undefined>();
  finalizers.register(ended, resolve);
  return promise;
}

/** The collector counts a buffer although the system gives it no memory until it is touched. */
function allocate(bytes: number): void {
  try {
    new ArrayBuffer(bytes);
  } catch {
    // An engine collects before it refuses memory.
  }
}
