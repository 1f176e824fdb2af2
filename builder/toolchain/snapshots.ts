/**
 * Gets files that mirrors have dropped from Debian's snapshot archive, through its machine-usable
 * interface. The archive serves a file by its SHA-1, which it lists for each version of a package.
 */
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { digest } from '../digest.ts';
import { messageOf, ToolError } from '../errors.ts';
import { thisPlatform } from '../platform.ts';
import { aptSnapshots, proxySettings } from './apt.ts';
import { isOfVersion, packageIn } from './debian-version.ts';
import { isDropped, sha256Of, transfer } from './transfer.ts';

const VARIABLE = 'BACKTAB_DEBIAN_SNAPSHOT';
const IDLE_SECONDS = 8;
const OUTAGE_MS = 3_600_000;
const SLOW_FAILURE_MS = 2500;

/** The archives from which this process has got a file. */
const proven = new Set<string>();

/** Why an archive has failed at once. The next process asks again, as the cause may be fixed. */
const refusals = new Map<string, string>();

/** A file is no longer served. The message has the reason or the remedy. */
export class LostFile extends ToolError {
  readonly file: string;

  constructor(file: string, message: string) {
    super(message);
    this.file = file;
  }
}

/** The URL of the archive without a last slash, unless it is unknown or turned off. */
export function snapshotArchive(): string | undefined {
  const named = thisPlatform().variable(VARIABLE);
  if (named !== undefined && !/^(no$|https?:\/\/[^/])/.test(named))
    throw new ToolError(`${VARIABLE} is "${named}"; set it to an http or https URL, or to no`);
  const address = named ?? aptSnapshots();
  if (address === 'no') return undefined;
  // apt's settings name the folder of a snapshot.
  return address?.replace(/(\/archive\/(debian|@PATH@)\b.*|\/@SNAPSHOTID@.*|\/+)$/, '');
}

/** Like {@link transfer}, but resolves to false when the next kilobyte is overdue. */
async function transferUnlessStalled(url: string, target: string): Promise<boolean> {
  const stall = new AbortController();
  let [bytes, idleSeconds] = [0, 0];
  const watchdog = setInterval(() => {
    const size = fs.statSync(target, { throwIfNoEntry: false })?.size ?? 0;
    if (size >= bytes + 1024) [bytes, idleSeconds] = [size, 0];
    else if (++idleSeconds === IDLE_SECONDS) stall.abort();
  }, 1000);
  try {
    await transfer(url, target, stall.signal);
    return true;
  } catch (error) {
    if (stall.signal.aborted) return false;
    throw error;
  } finally {
    clearInterval(watchdog);
  }
}

/** Resolves to false if the archive has nothing at this route. */
async function request(archive: string, route: string, target: string): Promise<boolean> {
  for (let retries = 0; ; retries++) {
    try {
      if (await transferUnlessStalled(`${archive}/${route}`, target)) return true;
      if (retries > 0 || !proven.has(archive)) break;
    } catch (error) {
      const status = Number(/ ([45]\d\d) /.exec(messageOf(error))?.[1] ?? 0);
      // The archive withholds files that may not be distributed.
      if (isDropped(error) || (status === 403 && route.startsWith('file/'))) return false;
      // A closure takes over a thousand requests, whose rate the archive limits.
      const [atFirst, later] = status === 429 ? [4, 7] : [status >= 500 ? 3 : 1, 4];
      if (retries >= (proven.has(archive) ? later : atFirst)) throw error;
      await delay(retries === 0 && status === 0 ? 0 : 500 * 2 ** retries);
    }
  }
  throw new ToolError(`it stalled for ${IDLE_SECONDS} seconds`);
}

interface Answer {
  readonly result?: { version: string; source?: string; binary_version?: string }[];
  readonly fileinfo?: Record<string, { name: string }[]>;
}

/** The SHA-1 of each archived file that has this name. */
async function* hashesOf(archive: string, path: string, scratch: string): AsyncGenerator<string> {
  async function ask(route: string[], query = ''): Promise<Answer> {
    const encoded = route.map(encodeURIComponent).join('/');
    if (!(await request(archive, `mr/${encoded}${query}`, scratch))) return {};
    // cast: the documented format. Any other answer throws, and counts as an outage.
    return JSON.parse(fs.readFileSync(scratch, 'utf8')) as Answer;
  }
  const file = basename(path);
  const [name, isBinary] = [packageIn(file), file.endsWith('.deb')];
  // A file's name does not have the whole version.
  const { result = [] } = await ask([isBinary ? 'binary' : 'package', name, '']);
  for (const { source = name, version, binary_version: own = version } of result) {
    if (!isOfVersion(file, own)) continue;
    const files = isBinary ? ['binfiles', name, own] : ['srcfiles'];
    const { fileinfo = {} } = await ask(['package', source, version, ...files], '?fileinfo=1');
    for (const [hash, places] of Object.entries(fileinfo))
      if (places.some((place) => place.name === file)) yield hash;
  }
}

async function findFile(archive: string, path: string, sha256: string, target: string) {
  const tried = new Set<string>();
  for await (const hash of hashesOf(archive, path, target)) {
    if (tried.has(hash)) continue;
    tried.add(hash);
    const isServed = await request(archive, `file/${encodeURIComponent(hash)}`, target);
    if (isServed) proven.add(archive);
    if (isServed && sha256Of(target) === sha256) return true;
  }
  return false;
}

/** Downloads the file with this name and checksum. @throws LostFile */
export async function restore(path: string, sha256: string, target: string): Promise<void> {
  const lost = (message: string) => new LostFile(basename(path), message);
  const archive = snapshotArchive();
  if (archive === undefined)
    throw lost(`to get the tested file, set ${VARIABLE} to the URL of Debian's snapshot archive`);
  // A build has many processes, and only the first should wait.
  const key = digest(archive, ...proxySettings()).slice(0, 8);
  const outage = join(thisPlatform().cacheDirectory, 'outages', key);
  const start = Date.now();
  const age = start - (fs.statSync(outage, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  if (age > OUTAGE_MS && !refusals.has(outage)) {
    const isFound = await findFile(archive, path, sha256, target).catch((error: unknown) => {
      const reason = messageOf(error).replace(/\s+/g, ' ');
      if (Date.now() - start < SLOW_FAILURE_MS) refusals.set(outage, reason);
      else {
        fs.mkdirSync(dirname(outage), { recursive: true });
        fs.writeFileSync(outage, reason);
      }
    });
    if (isFound === true) return;
    if (isFound === false)
      throw lost(`the snapshot archive has no such file with the locked SHA-256 (see ${VARIABLE})`);
  }
  const refusal = refusals.get(outage);
  throw lost(
    refusal === undefined
      ? `the snapshot archive failed (${fs.readFileSync(outage, 'utf8')}) and is skipped for an hour, unless you delete ${outage} or change ${VARIABLE}`
      : `the snapshot archive failed (${refusal}), so check the network and ${VARIABLE}`,
  );
}
