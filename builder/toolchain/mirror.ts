/** Asks a Debian mirror which files a package has, and gets them, with or without apt. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { ToolError } from '../errors.ts';
import { openStore } from '../store.ts';
import { aptOptions, debianMirror, fieldOf, hasApt, runTool } from './apt.ts';
import { compareVersions, versionIn } from './debian-version.ts';
import { LostFile, restore } from './snapshots.ts';
import { get, isDropped, sha256Of, transfer } from './transfer.ts';

/** The SHA-256 of each file of a download, by its path on the mirror. A source's upstream archive is first. */
export type Checksums = Readonly<Record<string, string>>;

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

/** Debian's name for this machine's processor. */
export const machine = process.arch === 'x64' ? 'amd64' : process.arch;

async function listsOf(suite: string, isBinary: boolean): Promise<Buffer[]> {
  if (!hasApt()) {
    const mirror = debianMirror(suite.endsWith('-security'));
    // Only apt checks a list's signature.
    if (!/^(https:|http:\/\/127\.0\.0\.1[:/])/.test(mirror)) {
      throw new ToolError('without apt, BACKTAB_DEBIAN_MIRROR has to be an https URL');
    }
    const list = isBinary ? `binary-${machine}/Packages` : 'source/Sources';
    const response = await get(`${mirror}/dists/${suite}/main/${list}.gz`);
    return [gunzipSync(await response.arrayBuffer())];
  }
  const options = await aptOptions(suite, isBinary ? 'deb' : 'deb-src');
  const query = ['indextargets', '--no-release-info', '--format', '$(FILENAME)'];
  const kind = `Created-By: ${isBinary ? 'Packages' : 'Sources'}`;
  const files = (await runTool('apt-get', [...options, ...query, kind])).split('\n');
  return files.filter(existsSync).map((file) => readFileSync(file));
}

/** The lists of a release and of its security updates. */
async function releaseLists(release: string, isBinary: boolean): Promise<Buffer[]> {
  const lists: Buffer[] = [];
  try {
    lists.push(...(await listsOf(release, isBinary)));
    if (release !== 'sid' && release !== 'installed')
      lists.push(...(await listsOf(`${release}-security`, isBinary)));
  } catch (error) {
    if (!isDropped(error)) throw error;
    if (lists.length > 0) return lists;
    // This system's versions would be older.
    if (['sid', 'forky'].includes(release))
      throw new ToolError(`the mirror does not have Debian ${release}`);
    if (release === 'installed' || !hasApt()) throw error;
    console.error(
      `backtab: the mirror no longer has Debian ${release}; taking this system's version, which is not tested`,
    );
    return await listsOf('installed', isBinary);
  }
  return lists;
}

function checksumsOf(stanza: string, isBinary: boolean): Checksums | undefined {
  if (isBinary) return { [fieldOf(stanza, 'Filename')]: fieldOf(stanza, 'SHA256') };
  const [upstream, changes] = [
    /^ ([\da-f]{64}) \d+ (\S+\.orig\.tar\.\w+)$/m,
    /^ ([\da-f]{64}) \d+ (\S+\.(?:debian\.tar\.\w+|diff\.gz))$/m,
  ].map((pattern) => {
    const [, sha256 = '', file] = pattern.exec(stanza) ?? [];
    return file === undefined ? undefined : { [`${fieldOf(stanza, 'Directory')}/${file}`]: sha256 };
  });
  return upstream && { ...upstream, ...changes };
}

/** The versions that a release has of a package, the newest first. */
export async function versionsOf(
  name: string,
  release: string,
  isBinary: boolean,
): Promise<Checksums[]> {
  const stanzas: string[] = [];
  const heading = `Package: ${name}\n`;
  for (const list of await releaseLists(release, isBinary)) {
    for (let at = list.indexOf(heading); at >= 0; at = list.indexOf(heading, at + 1)) {
      if (at > 0 && list[at - 1] !== 0x0a) continue;
      const end = list.indexOf('\n\n', at);
      stanzas.push(list.toString('utf8', at, end < 0 ? undefined : end));
    }
  }
  const version = (stanza: string): string => fieldOf(stanza, 'Version');
  return stanzas
    .sort((a, b) => compareVersions(version(b), version(a)))
    .map((stanza) => checksumsOf(stanza, isBinary))
    .filter((each) => each !== undefined);
}

/** Binary packages, and those of their dependencies whose names match. */
export async function closureOf(
  packages: string,
  release: string,
  pattern: RegExp,
): Promise<Checksums> {
  const options = [...(await aptOptions(release)), '--no-install-recommends', '--print-uris'];
  const install = ['-o', 'Acquire::ForceHash=SHA256', 'install', ...packages.split(/\s+/)];
  const uris = await runTool('apt-get', [...options, ...install]);
  const files = Array.from(
    uris.matchAll(/^'.*\/(pool\/.*)' \S+ \d+ SHA256:(\w+)/gm),
    ([, path = '', sha256 = '']) => [decodeURIComponent(path), sha256] as const,
  );
  return Object.fromEntries(files.filter(([path]) => pattern.test(basename(path))));
}

/** Resolves to false if the mirror has dropped the file. */
async function fromMirror(path: string, target: string): Promise<boolean> {
  try {
    await transfer(`${debianMirror(path.startsWith('pool/updates/'))}/${path}`, target);
    return true;
  } catch (error) {
    if (isDropped(error)) return false;
    throw error;
  }
}

/**
 * Gets a file into the store, unless it is there. A tested file may come from the snapshot archive.
 *
 * @throws LostFile if it is not served
 */
export async function save(path: string, sha256: string, isTested = true): Promise<DebianFile> {
  const file = basename(path);
  const poolPath = path.replace(/^pool\/(updates\/)?main\//, '');
  const directory = await openStore().entry('downloads', `${file}-${sha256}`, async (draft) => {
    const target = join(draft, file);
    // Point releases take over the files of security updates, and many are in both archives.
    const other = `pool/${path.startsWith('pool/updates/') ? 'main' : 'updates/main'}/${poolPath}`;
    const fromOther = () =>
      fromMirror(other, target).catch((error: unknown) => {
        // That guess must not keep a file from being restored.
        if (isTested) return false;
        throw error;
      });
    if (!(await fromMirror(path, target)) && !(await fromOther())) {
      if (isTested) return restore(path, sha256, target);
      throw new LostFile(file, `the mirror lists ${file}, but does not have it`);
    }
    const actual = sha256Of(target);
    if (actual !== sha256) throw new ToolError(`${file} has the SHA-256 ${actual}, not ${sha256}`);
  });
  return { path: join(directory, file), file, poolPath, version: versionIn(file), sha256 };
}
