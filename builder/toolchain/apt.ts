/**
 * Runs apt with a state of its own, which needs no root and leaves the system's alone. apt checks Debian's
 * signatures and knows the machine's mirror and proxy.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { isExecutable, outputOf } from '../executables.ts';
import { thisPlatform } from '../platform.ts';
import { withLock } from './lock.ts';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** The states whose lists this process has updated. */
const updated = new Set<string>();

/** Whether this machine has apt. */
export const hasApt = (): boolean => thisPlatform().commandPlaces('apt-get').some(isExecutable);

/** Runs a program, and resolves to its output. @throws ToolError with what it said if it fails */
export function runTool(
  program: string,
  args: readonly string[],
  cwd?: string,
  signal?: AbortSignal,
): Promise<string> {
  const options = { cwd, signal, env: { ...process.env, LC_ALL: 'C' }, maxBuffer: Infinity };
  return new Promise((done, fail) => {
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) done(stdout);
      else fail(new ToolError(stderr.trim().replace(/\s*\n\s*/g, '; ') || error.message));
    });
  });
}

/** A field of a paragraph in Debian's control format, or the empty string. */
export const fieldOf = (stanza: string, key: string): string =>
  new RegExp(`^${key}: (.*)`, 'm').exec(stanza)?.[1] ?? '';

interface SystemList {
  readonly url: string;
  readonly component: string;
  /** The text of its Release file. */
  readonly release: string;
}

let knownLists: SystemList[] = [];

/** Debian's lists that the system's apt has. */
function systemLists(): SystemList[] {
  if (knownLists.length > 0) return knownLists;
  // For the fields of Release files apt would index all packages, which takes a second in containers.
  const query = ['--no-release-info', '--format', '$(REPO_URI)|$(COMPONENT)|$(FILENAME)'];
  const answer = outputOf(['apt-get', 'indextargets', ...query, 'Created-By: Packages']) ?? '';
  const lines = answer.split('\n').sort();
  knownLists = lines.flatMap((line) => {
    const [, url = '', component = '', prefix] = /^(.*)\|(.*)\|(.*_dists_[^_]+_)/.exec(line) ?? [];
    const file = prefix && [`${prefix}InRelease`, `${prefix}Release`].find(existsSync);
    const release = file ? readFileSync(file, 'utf8') : '';
    return fieldOf(release, 'Origin') === 'Debian' ? [{ url, component, release }] : [];
  });
  return knownLists;
}

const systemList = (label: string): SystemList | undefined =>
  systemLists().find(({ release }) => fieldOf(release, 'Label') === label);

/** apt's template for the URL of a snapshot of Debian, or `no`. Debian 12 has none by default. */
export function aptSnapshots(): string | undefined {
  const scope = 'Acquire::Snapshots::URI';
  const dump = outputOf(['apt-config', 'dump', scope]) ?? '';
  const setting = (name: string) => new RegExp(`^${scope}::${name} "(.+)";`, 'im').exec(dump)?.[1];
  const list = systemList('Debian');
  const host = /\/\/(?:.*@)?([\w.-]+)/.exec(
    process.env['BACKTAB_DEBIAN_MIRROR'] || (list?.url ?? ''),
  )?.[1];
  return [
    ...['Override::Label::Debian', 'Override::Origin::Debian'].map(setting),
    fieldOf(list?.release ?? '', 'Snapshots'),
    ...['Label::Debian', 'Origin::Debian', `Host::${host ?? ''}`].map(setting),
  ].find(Boolean);
}

/** The variables and apt's settings that choose a proxy. */
export function proxySettings(): string[] {
  const variables = Object.entries(process.env).map((each) => each.join(' '));
  const settings = outputOf(['apt-config', 'dump', 'Acquire'])?.split('\n') ?? [];
  return [...variables, ...settings]
    .filter((each) => /^((https?|no|node_use_env)_|Acquire::\w+::)proxy/i.test(each))
    .sort();
}

/**
 * The URL of the Debian mirror, or of that of its security updates, without a last slash.
 *
 * @throws ToolError if none is known
 */
export function debianMirror(isSecurity = false): string {
  const named = process.env['BACKTAB_DEBIAN_MIRROR'] || undefined;
  const system = (label: string) => systemList(label)?.url;
  if (isSecurity) {
    const own = named === undefined ? system('Debian-Security') : undefined;
    return own?.replace(/\/+$/, '') ?? `${debianMirror()}-security`;
  }
  const mirror = named ?? system('Debian');
  if (mirror !== undefined) return mirror.replace(/\/+$/, '');
  throw new ToolError(
    'no Debian mirror is known; set BACKTAB_DEBIAN_MIRROR to the URL of one, or on Debian run apt-get update as root',
  );
}

/** Ubuntu has Debian's keys as a package, for which its own keys vouch. */
async function keyringIn(state: string): Promise<string> {
  if (existsSync(KEYRING)) return KEYRING;
  const keys = join(state, 'keys');
  rmSync(keys, { recursive: true, force: true });
  mkdirSync(keys);
  await runTool('apt-get', ['-qq', 'download', 'debian-archive-keyring'], keys);
  await runTool('dpkg-deb', ['--extract', ...readdirSync(keys), '.'], keys);
  return join(keys, KEYRING);
}

/** The options that every call of apt needs. */
export const commonAptOptions = (): string[] =>
  [...(process.getuid?.() === 0 ? ['APT::Sandbox::User=root'] : []), 'Acquire::Retries=3'].flatMap(
    (each) => ['-o', each],
  );

/**
 * Updates the package lists of a release.
 *
 * @param release - a code name, or `installed` for the releases that this system uses
 * @returns the options that make `apt-get` and `apt-cache` use them
 */
export async function aptOptions(
  release: string,
  type: 'deb' | 'deb-src' = 'deb',
): Promise<string[]> {
  const state = join(thisPlatform().cacheDirectory, 'apt', `${release}-${type}`);
  for (const part of ['lists/partial', 'cache/archives/partial', 'parts']) {
    mkdirSync(join(state, part), { recursive: true });
  }
  const settings = [
    `Dir::Etc::sourcelist=${state}/sources.list`,
    `Dir::Etc::sourceparts=${state}/parts`,
    `Dir::State::lists=${state}/lists`,
    `Dir::Cache=${state}/cache`,
    // What is installed here may be newer than what is asked for.
    'Dir::State::status=/dev/null',
    'Acquire::Languages=none',
    'Acquire::GzipIndexes=false',
  ];
  const options = [...settings.flatMap((each) => ['-o', each]), ...commonAptOptions(), '-qq'];
  await withLock(join(state, 'pid'), async () => {
    if (updated.has(state)) return;
    const suites =
      release === 'installed'
        ? systemLists().map(
            (each) => `${each.url} ${fieldOf(each.release, 'Codename')} ${each.component}`,
          )
        : [`${debianMirror(release.endsWith('-security'))} ${release} main`];
    const key = encodeURI(await keyringIn(state));
    const lines = [...new Set(suites)].map((suite) => `${type} [signed-by=${key}] ${suite}\n`);
    writeFileSync(join(state, 'sources.list'), lines.join(''));
    // By default apt only warns of a mirror that does not answer, and indexes the lists for seconds.
    const update = ['-o', 'APT::Update::Error-Mode=any', '-o', 'pkgCacheFile::Generate=false'];
    await runTool('apt-get', [...options, ...update, 'update']);
    updated.add(state);
  });
  return options;
}
