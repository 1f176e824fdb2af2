/** Debian's version numbers, as deb-version(7) defines them. */

/** The epoch, the upstream version and the revision. */
function partsOf(version: string): [string, string, string] {
  const [, epoch = '', upstream = '', revision = ''] =
    /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/.exec(version) ?? [];
  return [epoch, upstream, revision];
}

/** A tilde sorts before the end of a text, which is 0, and letters before other characters. */
const rankOf = (character: string): number =>
  character === '~' ? -1 : character.charCodeAt(0) + (/[a-z]/i.test(character) ? 0 : 256);

function sortKey(part: string): bigint[] {
  return [...part.matchAll(/(\D*)(\d*)/g)].flatMap(([, text = '', digits = '']) =>
    [...Array.from(text, rankOf), 0, digits].map(BigInt),
  );
}

function compareParts(a: string, b: string): number {
  const [left, right] = [sortKey(a), sortKey(b)];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0n) - (right[at] ?? 0n);
    if (difference !== 0n) return difference < 0n ? -1 : 1;
  }
  return 0;
}

/** -1 if `a` is older than `b`, 1 if it is newer, and otherwise 0. */
export function compareVersions(a: string, b: string): number {
  const [x, y] = [partsOf(a), partsOf(b)];
  return compareParts(x[0], y[0]) || compareParts(x[1], y[1]) || compareParts(x[2], y[2]);
}

/** The package in a file's name or path. */
export const packageIn = (file: string): string => file.replace(/^.*\/|_.*/g, '');

/** The version in a file's name. It has no epoch, and that of an upstream archive no revision. */
export const versionIn = (file: string): string =>
  /_(.+?)(_|\.(orig(-[\w-]+)?|debian|diff|tar)\.|$)/.exec(file)?.[1] ?? '';

const isUpstreamArchive = (file: string): boolean => /\.orig(-[\w-]+)?\.tar\./.test(file);

const upstreamIn = (file: string): string =>
  isUpstreamArchive(file) ? versionIn(file) : partsOf(versionIn(file))[1];

/** Whether a file is of an older upstream version than another. */
export const hasOlderUpstream = (file: string, other: string): boolean =>
  compareParts(upstreamIn(file), upstreamIn(other)) < 0;

/** Whether a file's name fits a version of its package. */
export const isOfVersion = (file: string, version: string): boolean =>
  versionIn(file) ===
  (isUpstreamArchive(file) ? partsOf(version)[1] : version.replace(/^\d+:/, ''));
