/** Downloads upstream sources and binary packages from any Debian release, with or without apt. */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { messageOf, ToolError } from '../errors.ts';
import { aptOptions, commonAptOptions, debianMirror, hasApt, runTool } from './apt.ts';
import { withLock } from './lock.ts';

export { aptOptions };

/** What to download. */
export interface DebianRequest {
  /** A source package, or with `isBinary` a binary one. */
  readonly name: string;
  /** A code name such as `trixie` or `sid`, or `installed` for what this system uses. */
  readonly release: string;
  readonly isBinary?: boolean;
  /**
   * The tested file: its name, or its path below `pool/main`. Mirrors drop a file when Debian updates the
   * package, and the release's current one is then taken, with a warning.
   */
  readonly pin?: { readonly file: string; readonly sha256: string } | undefined;
}

/** A downloaded file whose checksum was verified. */
export interface DebianFile {
  readonly path: string;
  readonly file: string;
  /** Its path below `pool/main`. */
  readonly poolPath: string;
  /** As in the file's name. */
  readonly version: string;
  readonly sha256: string;
}

/** The release has no such package. */
export class UnknownPackage extends ToolError {}

interface Candidate {
  readonly url: string;
  readonly sha256: string;
}

const sha256Of = (data: Uint8Array | string): string =>
  createHash('sha256').update(data).digest('hex');

async function get(url: string): Promise<Buffer> {
  const response = await fetch(url).catch((error: unknown) => {
    throw new ToolError(messageOf(error instanceof Error ? (error.cause ?? error) : error));
  });
  if (!response.ok)
    throw new ToolError(`the mirror answers HTTP ${response.status} for ${basename(url)}`);
  return Buffer.from(await response.arrayBuffer());
}

/** The lists of a release, each with the URL that its paths are relative to. */
async function listsOf(request: DebianRequest, cache: string): Promise<[string, Buffer][]> {
  const { release, isBinary = false } = request;
  if (!hasApt()) {
    const mirror = debianMirror();
    // Only apt checks a list's signature.
    if (!/^(https:|http:\/\/127\.0\.0\.1[:/])/.test(mirror)) {
      throw new ToolError('without apt, BACKTAB_DEBIAN_MIRROR has to be an https URL');
    }
    const machine = process.arch === 'x64' ? 'amd64' : process.arch;
    const list = isBinary ? `binary-${machine}/Packages` : 'source/Sources';
    return [[`${mirror}/`, gunzipSync(await get(`${mirror}/dists/${release}/main/${list}.gz`))]];
  }
  let options;
  try {
    options = await aptOptions(release, cache, isBinary ? 'deb' : 'deb-src');
  } catch (error) {
    // Any other failure may pass, and must not leave other versions behind.
    const isDropped = messageOf(error).includes('does not have a Release file');
    if (!isDropped || release === 'installed') throw error;
    console.error(
      `backtab: the mirror no longer has Debian ${release}; taking this system's version, which is not tested`,
    );
    return await listsOf({ ...request, release: 'installed' }, cache);
  }
  const query = ['indextargets', '--no-release-info', '--format', '$(REPO_URI) $(FILENAME)'];
  const kind = `Created-By: ${isBinary ? 'Packages' : 'Sources'}`;
  const targets = await runTool('apt-get', [...options, ...query, kind]);
  return [...targets.matchAll(/^(\S+) (.+)$/gm)]
    .filter(([, , file = '']) => existsSync(file))
    .map(([, url = '', file = '']) => [url, readFileSync(file)]);
}

/** The files that a release has of a package, the newest first. */
async function candidatesOf(request: DebianRequest, cache: string): Promise<Candidate[]> {
  const found: (Candidate & { version: string })[] = [];
  const heading = `Package: ${request.name}\n`;
  for (const [base, list] of await listsOf(request, cache)) {
    for (let at = list.indexOf(heading); at >= 0; at = list.indexOf(heading, at + 1)) {
      if (at > 0 && list[at - 1] !== 0x0a) continue;
      const end = list.indexOf('\n\n', at);
      const stanza = list.toString('utf8', at, end < 0 ? undefined : end);
      const field = (key: string): string =>
        new RegExp(`^${key}: (.*)`, 'm').exec(stanza)?.[1] ?? '';
      const [, sha256 = field('SHA256'), file] =
        /^ ([\da-f]{64}) \d+ (\S+\.orig\.tar\.\w+)$/m.exec(stanza) ?? [];
      if (sha256 === '') continue;
      const path = file === undefined ? field('Filename') : `${field('Directory')}/${file}`;
      found.push({ url: base + path, sha256, version: field('Version') });
    }
  }
  return found.sort((a, b) => b.version.localeCompare(a.version, 'en', { numeric: true }));
}

/** Resolves to undefined if the mirror lacks the file. */
async function save({ url, sha256 }: Candidate, cache: string): Promise<DebianFile | undefined> {
  const file = basename(url);
  const path = resolve(cache, 'files', sha256, file);
  const draft = `${path}.${randomUUID()}`;
  const saved = {
    path,
    file,
    poolPath: url.replace(/.*\/pool\/(updates\/)?main\//, ''),
    version: /_(.+?)(_|\.orig\.|$)/.exec(file)?.[1] ?? '',
    sha256,
  };
  if (existsSync(path) && sha256Of(readFileSync(path)) === sha256) return saved;
  mkdirSync(dirname(path), { recursive: true });
  try {
    const helper = [...commonAptOptions(), 'download-file', url, draft];
    if (hasApt()) await runTool('/usr/lib/apt/apt-helper', helper);
    else writeFileSync(draft, await get(url));
    const actual = sha256Of(readFileSync(draft));
    if (actual !== sha256) throw new ToolError(`${file} has the SHA-256 ${actual}, not ${sha256}`);
    renameSync(draft, path);
    return saved;
  } catch (error) {
    if (/ 404 /.test(messageOf(error))) return undefined;
    throw error;
  } finally {
    rmSync(draft, { force: true });
  }
}

async function find(request: DebianRequest, cache: string): Promise<DebianFile> {
  const { name, release, pin } = request;
  if (pin !== undefined) {
    const folder = pin.file.includes('/') ? '' : `${/^(lib)?./.exec(name)?.[0] ?? ''}/${name}/`;
    const url = `${debianMirror()}/pool/main/${folder}${pin.file}`;
    const pinned = await save({ url, sha256: pin.sha256 }, cache);
    if (pinned !== undefined) return pinned;
  }
  const candidates = await candidatesOf(request, cache);
  if (candidates.length === 0) throw new UnknownPackage(`Debian ${release} has no package ${name}`);
  // Mirrors lack some of the newest versions, those of security updates.
  for (const candidate of candidates) {
    const saved = await save(candidate, cache);
    if (saved === undefined) continue;
    if (pin !== undefined && pin.sha256 !== saved.sha256) {
      const old = basename(pin.file);
      console.error(`backtab: Debian has replaced ${old} by ${saved.file}, which is not tested`);
    }
    return saved;
  }
  throw new ToolError('the mirror lists it, but does not have its file');
}

/**
 * Downloads the upstream archive of a source package, without Debian's changes, or a binary package. The
 * same request gets the same file, without a network, for as long as `cache` keeps it.
 *
 * @throws ToolError if it cannot be downloaded, or has another checksum
 */
export async function download(request: DebianRequest, cache: string): Promise<DebianFile> {
  const { name, release, isBinary = false, pin } = request;
  if (![name, release].every((word) => /^[a-z\d][a-z\d+.-]*$/.test(word))) {
    throw new ToolError(`"${name}/${release}" is not a package and a release of Debian`);
  }
  const identity = sha256Of(JSON.stringify([release, isBinary, pin?.file, pin?.sha256]));
  const note = join(cache, 'requests', `${name}-${identity.slice(0, 16)}`);
  mkdirSync(dirname(note), { recursive: true });
  return await withLock(`${note}.pid`, async () => {
    if (existsSync(note)) {
      // cast: written below.
      const known = JSON.parse(readFileSync(note, 'utf8')) as DebianFile;
      const path = resolve(cache, 'files', known.sha256, known.file);
      if (existsSync(path) && sha256Of(readFileSync(path)) === known.sha256)
        return { ...known, path };
    }
    const found = await find(request, cache).catch((error: unknown) => {
      if (error instanceof UnknownPackage) throw error;
      throw new ToolError(
        `${name} could not be downloaded from Debian ${release}: ${messageOf(error)}`,
      );
    });
    writeFileSync(`${note}.new`, JSON.stringify({ ...found, path: undefined }));
    renameSync(`${note}.new`, note);
    return found;
  });
}

/** A member of an `ar` archive, such as a Debian package or a static library. */
export function archiveMember(archive: Buffer, name: RegExp): Buffer | undefined {
  for (let at = 8; at < archive.length;) {
    const size = Number(archive.toString('latin1', at + 48, at + 58));
    const content = archive.subarray(at + 60, at + 60 + size);
    if (name.test(archive.toString('latin1', at, at + 16))) return content;
    at += 60 + size + (size % 2);
  }
  return undefined;
}

/** Unpacks the files of a binary package, or what is in the top folder of a source archive. */
export async function unpack(
  path: string,
  directory: string,
  tarArgs: readonly string[] = [],
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const tar = (file: string, ...args: string[]): Promise<string> =>
    runTool('tar', ['-xf', file, '-C', directory, '--no-same-owner', ...args, ...tarArgs]);
  if (!path.endsWith('.deb')) {
    await tar(path, '--strip-components=1');
    return;
  }
  // tar recognizes the compression only of a file.
  const data = `${path}.${randomUUID()}`;
  writeFileSync(data, archiveMember(readFileSync(path), /^data\.tar/) ?? 'no data');
  await tar(data).finally(() => rmSync(data));
}

/** Downloads and unpacks a package, unless `directory` exists. It appears only when it is complete. */
export async function fetchInto(
  request: DebianRequest,
  directory: string,
  cache: string,
): Promise<void> {
  if (existsSync(directory)) return;
  const { path } = await download(request, cache);
  const draft = `${resolve(directory)}.${randomUUID()}`;
  try {
    await unpack(path, draft);
    renameSync(draft, directory);
  } catch (error) {
    // Another process may have been faster.
    if (!existsSync(directory)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
