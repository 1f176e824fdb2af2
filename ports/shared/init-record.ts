/** Remembers which `init` has made a data directory, so that a start with another one can say that it is ignored. */
import {
  bytesOf,
  checks,
  userFiles,
  type Files,
  type ServerOptions,
  type Storage,
} from 'backtab/server';
import { givenFolder, localFolder, placeOf, type Folder, type Place } from './places.ts';
import type { Source } from './scripts.ts';
import { warnOnce } from './warnings.ts';

/** It has the header, and then a line for each script, with its SHA-256 and its name. */
const FILE = 'backtab_init';
const HEADER = '# The scripts of the option init that have made this directory';

/** Each start reads the scripts again, so a larger one counts only by its size, or from the web by its URL. */
const LONGEST_COMPARED = 4 << 20;

/** How long a download may take, in milliseconds. A start that has to record it waits for it. */
const PATIENCE_MS = 5000;

/** The other files of a folder, such as a README, do not run. */
const SCRIPT = /\.(sql|dat)(\.gz|\.zst)?$/i;

/** How many scripts a warning names. */
const MAX_NAMES = 5;

async function lineOf(name: string, data: string | Uint8Array | Blob): Promise<string> {
  const size = checks.isBlob(data) ? data.size : data.length;
  const given = size > LONGEST_COMPARED ? String(size) : data;
  const bytes = checks.isBlob(given) ? await checks.loadBytes(given) : bytesOf(given);
  // A checkout on Windows has other line endings.
  const plain = bytes.filter((byte) => byte !== 13);
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', plain));
  return `${Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('')} ${name}`;
}

/** A file of this machine is not read before its size is known. */
function contentsOf(place: Place): Promise<Uint8Array | Blob> {
  return place.isLocal ? process.getBuiltinModule('node:fs').openAsBlob(place.name) : place.read();
}

async function linesOfFolder(folder: Folder): Promise<string[]> {
  const lines = [];
  for (const path of folder.paths.filter((each) => SCRIPT.test(each)))
    lines.push(await lineOf(path, await contentsOf(folder.at(path))));
  return lines;
}

async function download(url: URL): Promise<string | Uint8Array> {
  const response = await fetch(url, { signal: AbortSignal.timeout(PATIENCE_MS) });
  if (!response.ok || response.body === null) throw new Error(`HTTP ${response.status}`);
  const [reader, parts] = [response.body.getReader(), new Array<Uint8Array<ArrayBuffer>>()];
  for (let size = 0; size <= LONGEST_COMPARED;) {
    const { done, value } = await reader.read();
    if (done) return await checks.loadBytes(new Blob(parts));
    parts.push(value);
    size += value.length;
  }
  await reader.cancel();
  return url.pathname;
}

async function linesOf(source: Source, name: string): Promise<string[]> {
  if (typeof source === 'string' || ArrayBuffer.isView(source) || checks.isBlob(source))
    return [await lineOf(name, source)];
  if (!userFiles.isLocation(source)) return await linesOfFolder(givenFolder(source, name));
  const url = userFiles.locate(source);
  if (userFiles.isDirectory(url)) return await linesOfFolder(localFolder(url));
  const data = isRemote(source) ? download(url) : contentsOf(placeOf(url));
  return [
    await lineOf(
      /^(data|blob):/.test(url.protocol) ? name : (url.pathname.split('/').at(-1) ?? name),
      await data,
    ),
  ];
}

const isRemote = (source: Source): boolean =>
  typeof source === 'object' &&
  userFiles.isLocation(source) &&
  /^https?:/.test(userFiles.locate(source).protocol);

/** Resolves to undefined if a script cannot be read, which must not keep stored data from starting. */
async function recordOf(sources: readonly Source[]): Promise<string[] | undefined> {
  const nameOf = (index: number): string => (sources.length === 1 ? 'init' : `init[${index}]`);
  const reading = Promise.all(sources.map((each, index) => linesOf(each, nameOf(index))));
  return await reading.then(
    (lines) => lines.flat(),
    () => undefined,
  );
}

/** Bundlers rename files, so only the contents count. */
function differences(stored: readonly string[], given: readonly string[]): string[] {
  const missing = (lines: readonly string[], from: readonly string[]): string[] => {
    const known = new Set(from.map((line) => line.slice(0, 64)));
    return lines.filter((line) => !known.has(line.slice(0, 64))).map((line) => line.slice(65));
  };
  const added = missing(given, stored);
  return added.length > 0 ? added : missing(stored, given);
}

/**
 * Warns if the directory was made by another `init`. Resolves to the files that the start is to write.
 *
 * @param isNew - Whether this start has made the directory.
 */
export async function followInit(
  title: string,
  { init, disk, mounts }: ServerOptions & { readonly init?: Source | readonly Source[] },
  storage: Storage,
  directory: string,
  isNew: boolean,
): Promise<Files> {
  // The disk of a simulation counts as persistent too, and its files are part of each run's hash.
  const isStored = (disk ?? mounts) !== undefined && storage.isPersistent(directory);
  if (!isStored || (init === undefined && !isNew)) return {};
  const path = `${directory}/${FILE}`;
  const sources = [init ?? []].flat();
  const stored = isNew ? [] : (await storage.text(path)).split('\n').slice(0, -1);
  // An earlier release has kept no record, so the comparison begins with this start's.
  if (stored.length === 0) {
    const lines = await recordOf(sources);
    return lines ? { [path]: `${[HEADER, ...lines].join('\n')}\n` } : {};
  }
  const comparing = recordOf(sources).then((given) => {
    const names = given ? differences(stored.slice(1), given) : [];
    if (names.length === 0) return;
    const list = names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ', …' : '');
    warnOnce(
      `${title} ignores init, because its disk has data, although another init has made that data (they differ in ${list}); apply changes with a migration tool`,
    );
  });
  // The web host may be slow or unreachable, and the server does not need it.
  if (!sources.some(isRemote)) await comparing;
  return {};
}
