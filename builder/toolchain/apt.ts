/**
 * Runs apt with a state of its own, which needs no root and leaves the system's alone. apt checks Debian's
 * signatures and knows the machine's mirror and proxy.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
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
export function runTool(program: string, args: readonly string[], cwd?: string): Promise<string> {
  const options = { cwd, env: { ...process.env, LC_ALL: 'C' }, maxBuffer: Infinity };
  return new Promise((done, fail) => {
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) done(stdout);
      else fail(new ToolError(stderr.trim().replace(/\s*\n\s*/g, '; ') || error.message));
    });
  });
}

const answers = new Map<string, string>();

/** A line in `format` for each of Debian's lists that the system's apt has. */
function systemLists(format: string, ...filters: string[]): string[] {
  const query = ['--format', format, 'Created-By: Packages', 'Origin: Debian', ...filters];
  // Without its binary cache, as in containers, apt takes a second to answer.
  const answer = answers.get(query.join()) ?? outputOf(['apt-get', 'indextargets', ...query]);
  if (answer) answers.set(query.join(), answer);
  return [...new Set(answer?.match(/.+/g))].sort();
}

/**
 * The URL of the Debian mirror, or of that of its security updates, without a last slash.
 *
 * @throws ToolError if none is known
 */
export function debianMirror(isSecurity = false): string {
  const named = process.env['BACKTAB_DEBIAN_MIRROR'] || undefined;
  const system = (label: string) => systemLists('$(REPO_URI)', `Label: ${label}`)[0];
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
        ? systemLists('$(REPO_URI) $(CODENAME) $(COMPONENT)')
        : [`${debianMirror(release.endsWith('-security'))} ${release} main`];
    const key = encodeURI(await keyringIn(state));
    const lines = suites.map((suite) => `${type} [signed-by=${key}] ${suite}\n`);
    writeFileSync(join(state, 'sources.list'), lines.join(''));
    // By default apt only warns of a mirror that does not answer, and indexes the lists for seconds.
    const update = ['-o', 'APT::Update::Error-Mode=any', '-o', 'pkgCacheFile::Generate=false'];
    await runTool('apt-get', [...options, ...update, 'update']);
    updated.add(state);
  });
  return options;
}
