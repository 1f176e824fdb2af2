/**
 * The log files of an origin. A new file cannot be relied on until its name is durable, which takes
 * a minute in Chromium, so disks share a pool of files that were created earlier. An empty file is
 * free. A file that is not empty belongs to the disk that its header names.
 */
import type { Host } from '../../../host/host.ts';
import { randomId } from '../../../host/random.ts';
import { belongsTo, HEADER_SIZE } from './format.ts';
import type { LogDirectory, LogFile, LogPlace } from './log-place.ts';

/** How many free files are created in advance, in browsers in which names have to settle. */
const SPARE_FILES = 16;

/** An empty file that this worker has open. */
export interface FreeFile {
  readonly name: string;
  readonly file: LogFile;
  /** From when on its name survives a power loss, in milliseconds since 1970. */
  readonly settledAtMs: number;
}

/** A file's name starts with the time of its creation, in seconds since 1970. */
function creationTime(name: string): number {
  return Number(/^(\d+)-[\w-]+$/.exec(name)?.[1]);
}

/** The files of the pool, oldest first. */
async function listFiles(logs: LogDirectory): Promise<string[]> {
  const names = (await logs.list()).filter((name) => creationTime(name) >= 0);
  return names.sort((a, b) => creationTime(a) - creationTime(b));
}

async function createFile(logs: LogDirectory, host: Host): Promise<string> {
  const name = `${Math.floor(host.systemTime() / 1000)}-${randomId(host)}`;
  await logs.create(name);
  return name;
}

/**
 * Opens the oldest free file, or a new one.
 *
 * @returns undefined if the browser has no files to offer, as in a private window
 */
export async function takeFile(place: LogPlace, host: Host): Promise<FreeFile | undefined> {
  const { logs, settlingSeconds } = place;
  const take = async (name: string): Promise<FreeFile | undefined> => {
    const file = await logs.open(name);
    if (file?.getSize() === 0) {
      return { name, file, settledAtMs: (creationTime(name) + settlingSeconds) * 1000 };
    }
    file?.close();
    return undefined;
  };
  let taken: FreeFile | undefined;
  try {
    for (const name of await listFiles(logs)) {
      // A file from the future, before the clock was corrected, would take too long to settle.
      if (creationTime(name) * 1000 <= host.systemTime()) taken ??= await take(name);
    }
    // Another node that starts now may take the new file first.
    for (let tries = 0; taken === undefined && tries < SPARE_FILES; tries++) {
      taken = await take(await createFile(logs, host));
    }
    await place.syncNames();
    return taken;
  } catch {
    taken?.file.close();
    return undefined;
  }
}

/** Empties and closes a file that no store's mark refers to. */
export function freeFile(file: LogFile): void {
  try {
    file.truncate(0);
  } catch {
    // `freeFilesOf` tries again.
  }
  file.close();
}

/** The same by name. A page cannot open the file, and removes it from the pool. */
export async function freeNamedFile(logs: LogDirectory, name: string): Promise<void> {
  const file = await logs.open(name);
  if (file === undefined) await logs.remove(name);
  else freeFile(file);
}

/**
 * Frees the files that a crash has left to a disk whose store does not refer to them. The caller
 * owns the disk.
 *
 * @param except - the file that the caller is using
 * @returns how many files are free
 */
export async function freeFilesOf(
  disk: string,
  logs: LogDirectory,
  except: string | undefined,
): Promise<number> {
  let free = 0;
  for (const name of await listFiles(logs)) {
    if (name === except) continue;
    const header = await logs.read(name, HEADER_SIZE);
    if (typeof header === 'string') continue;
    if (header.length === 0) free++;
    else if (belongsTo(header, disk)) await freeNamedFile(logs, name);
  }
  return free;
}

/**
 * Creates files for the disks that come later.
 *
 * @param free - how many files are free
 */
export async function addSpares(place: LogPlace, free: number, host: Host): Promise<void> {
  if (place.settlingSeconds === 0) return;
  for (let count = free; count < SPARE_FILES; count++) await createFile(place.logs, host);
}
