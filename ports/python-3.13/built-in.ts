/** The libraries that are built in, as release/servers/built-in.ts has listed them. */
import { textOf, userFiles } from 'backtab/server';
import { assets } from '../shared/assets.ts';
import { warnOnce } from '../shared/warnings.ts';

/** The part of `built-in.json` that a start needs. */
interface BuiltIn {
  readonly libraries?: Readonly<Record<string, string>>;
  readonly supported?: Readonly<Record<string, string>>;
  readonly wider?: Readonly<Record<string, string>>;
  readonly inFull?: readonly string[];
}

/** What this package has for a library. */
export interface Support {
  /** Whether it works here, although its own compiled code does not load. */
  readonly isBuiltIn: boolean;
  /** The package in which it does, if that is another. */
  readonly elsewhere: string | undefined;
}

let list: Promise<BuiltIn> | undefined;

/** A site that was put together for an earlier release lacks the file. */
function builtIn(): Promise<BuiltIn> {
  const url = assets.resources['built-in.json'] ?? '';
  return (list ??= userFiles
    .readWhole(userFiles.locate(url), '')
    // cast: the release has written it.
    .then((bytes) => JSON.parse(textOf(bytes)) as BuiltIn)
    .catch(() => ((list = undefined), {})));
}

/** @param stem - The name of a `.dist-info` directory without that ending, such as `Pillow-11.1.0`. */
function parse(stem: string): [name: string, version: string] {
  const [, name = '', version = ''] = /^(.*?)(?:-(\d[^-]*))?$/.exec(stem) ?? [];
  return [name.toLowerCase().replaceAll(/[-_.]+/g, '-'), version];
}

/** Resolves to what the package has for the library of a `.dist-info` directory. */
export async function supportOf(stem: string): Promise<Support> {
  const [name] = parse(stem);
  const { libraries = {}, supported = {}, inFull = [] } = await builtIn();
  return {
    isBuiltIn: Object.hasOwn(libraries, name) || Object.hasOwn(supported, name),
    elsewhere: inFull.includes(name) ? `@backtab/${assets.name}-full` : undefined,
  };
}

/** Warns of each library in these paths that a built-in one of another version takes precedence over, unless the constraints lead to that. */
export async function warnOfReplaced(paths: Iterable<string>): Promise<void> {
  for (const path of paths) {
    const stem = /^([^/]+)\.dist-info\/METADATA$/.exec(path)?.[1];
    if (stem === undefined) continue;
    const [name, version] = parse(stem);
    const { libraries = {}, wider = {} } = await builtIn();
    if (
      !Object.hasOwn(libraries, name) ||
      Object.hasOwn(wider, name) ||
      libraries[name] === version
    )
      continue;
    warnOnce(
      `the built-in ${name} ${libraries[name]} is used in place of ${version} in packages; to get the same, install with the constraints.txt of @backtab/${assets.name}`,
    );
  }
}
