/** What is known of one release of a Python library, from a lock file or from its installed files. */
import type { Demand } from './requirement.ts';

/** `optional` has compiled code that it works without. `refused` is a binary wheel, which a start rejects. */
export type Code = 'pure' | 'optional' | 'compiled' | 'refused' | 'unknown';

/** A release. */
export interface Release {
  readonly name: string;
  readonly version: string;
  readonly code: Code;
  /** The compiled modules that it needs, if their names are known. */
  readonly modules?: readonly string[];
  /** Whether {@link needs} has the true ranges. `uv.lock` has only names. */
  readonly hasRanges: boolean;
  /** The extras of an installed release. Nothing records which of them were asked for. */
  readonly extras?: readonly string[];
  /** Its requirements with these extras, also that for Python. */
  needs(extras: readonly string[]): Demand[];
}

/** What the names of a release's wheels say of its code. */
export function codeOfWheels(files: readonly string[]): Code {
  const wheels = files.filter((file) => file.endsWith('.whl'));
  const pure = wheels.filter((file) => file.endsWith('-none-any.whl'));
  if (pure.length === 0) return wheels.length === 0 ? 'unknown' : 'compiled';
  return pure.length === wheels.length ? 'pure' : 'optional';
}

/** Groups releases or demands by their library. */
export function byName<T extends { readonly name: string }>(items: readonly T[]): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(item.name) ?? [];
    groups.set(item.name, group);
    group.push(item);
  }
  return groups;
}
