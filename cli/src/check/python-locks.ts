/** Reads `uv.lock` and `poetry.lock`. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readToml, type Value } from './documents.ts';
import { codeOfWheels, type Code, type Release } from './library.ts';
import { holds, normalized } from './markers.ts';
import { poetryRequirements, seemsCompiled } from './pyproject.ts';
import { anyVersion, poetryRange, pythonRange } from './ranges.ts';
import { pythonDemand, type Demand } from './requirement.ts';
import { beside } from './requirements-file.ts';

/** The names of the lock files. The first that exists counts. */
export const lockNames = ['uv.lock', 'poetry.lock'];

/** The lock file beside a file. That of a workspace of uv is up to three folders higher, and names the member. */
export function findLock(file: string): string | undefined {
  const directory = dirname(file);
  const own = lockNames.map((name) => join(directory, name)).find(existsSync);
  if (own !== undefined) return own;
  return ['..', '../..', '../../..']
    .map((up) => join(directory, up, 'uv.lock'))
    .filter(existsSync)
    .find((lock) =>
      readToml(lock)
        .at('package')
        .list()
        .some((entry) => resolve(lock, '..', folderOf(entry) ?? '') === resolve(directory)),
    );
}

/** Returns the releases that are locked for this version of Python on Linux. @throws ToolError */
export function readLock(path: string, version: string): Release[] {
  const lock = readToml(path);
  const isTrue = (marker: Value): boolean => marker.parsed((text) => holds(text, { version }));
  const entries = lock.at('package').list();
  if (!path.endsWith('uv.lock')) return entries.map((entry) => poetryRelease(entry, lock, version));
  if (lock.at('version').raw !== 1)
    throw lock
      .at('version')
      .error('only the format 1 is known; check the directory that uv installs the libraries into');
  const requested = new Set(entries.flatMap(requestedExtras));
  return entries
    .filter(
      (entry) =>
        !entry.at('resolution-markers').exists ||
        entry.at('resolution-markers').list().some(isTrue),
    )
    .map((entry) => uvRelease(entry, version, requested));
}

/** Where a project of this machine is, relative to `uv.lock`. */
function folderOf(entry: Value): string | undefined {
  return ['editable', 'virtual', 'directory']
    .map((key) => entry.at('source', key).text())
    .find(Boolean);
}

/** The extras that a project of this machine asked for when it was locked, such as `uvicorn[standard]`. */
function requestedExtras(entry: Value): string[] {
  const groups = entry
    .at('metadata', 'requires-dev')
    .entries()
    .map(([, list]) => list);
  return [entry.at('metadata', 'requires-dist'), ...groups]
    .flatMap((list) => list.list())
    .flatMap((each) =>
      each
        .at('extras')
        .texts()
        .map((extra) => `${each.at('name').text()}[${extra}]`),
    );
}

function uvCode(entry: Value): Code {
  const folder = folderOf(entry);
  if (folder !== undefined) {
    const path = beside(entry.file, `${folder}/pyproject.toml`);
    return existsSync(path) && !seemsCompiled(readToml(path)) ? 'pure' : 'unknown';
  }
  const wheels = entry
    .at('wheels')
    .list()
    .map(
      (wheel) => ['filename', 'url', 'path'].map((key) => wheel.at(key).text()).find(Boolean) ?? '',
    );
  return codeOfWheels(wheels.map((each) => each.replace(/[?#].*/, '')));
}

function uvRelease(entry: Value, version: string, requested: ReadonlySet<string>): Release {
  const name = normalized(entry.at('name').text());
  const isLocal = folderOf(entry) !== undefined;
  const demandsOf = (list: Value, by: string): Demand[] => {
    const applying = (each: Value, extras: string[]): boolean =>
      each.at('marker').parsed((marker) => holds(marker, { version, extras }));
    return list
      .list()
      .filter((each) => applying(each, []))
      .map((each) => {
        const needed = normalized(each.at('name').text());
        const declared = entry
          .at('metadata', 'requires-dist')
          .list()
          .find((one) => one.at('name').text() === needed && applying(one, []));
        const range = declared?.at('specifier').parsed(pythonRange) ?? anyVersion;
        return { name: needed, extras: each.at('extra').texts(), range, by, isIndirect: !isLocal };
      });
  };
  return {
    name,
    version: entry.at('version').text(),
    code: uvCode(entry),
    hasRanges: isLocal,
    needs: (extras) => [
      ...demandsOf(entry.at('dependencies'), name),
      ...extras.flatMap((extra) => {
        const [list, by] = [entry.at('optional-dependencies', extra), `${name}[${extra}]`];
        // The file omits an empty extra, and one that the project has added since. No release has the
        // name of the latter, so it is reported as not checked.
        if (list.exists || requested.has(by)) return demandsOf(list, by);
        return { name: by, extras: [], range: anyVersion, by: name, isIndirect: true };
      }),
    ],
  };
}

function poetryRelease(entry: Value, lock: Value, version: string): Release {
  const name = normalized(entry.at('name').text());
  // Before its version 1.3, Poetry listed the files at the end.
  const files = [entry.at('files'), lock.at('metadata', 'files', entry.at('name').text())];
  const demandsOf = (extra?: string): Demand[] => {
    const wanted = entry
      .at('extras')
      .entries()
      .flatMap(([key, list]) => (normalized(key) === extra ? list.texts() : []))
      .map((text) => normalized(/^[\w.-]*/.exec(text)?.[0] ?? ''));
    const by = extra === undefined ? name : `${name}[${extra}]`;
    return entry
      .at('dependencies')
      .entries()
      .flatMap(([key, value]) => poetryRequirements(key, value, { version, extras: [extra ?? ''] }))
      .filter((each) => (extra === undefined ? !each.isOptional : wanted.includes(each.name)))
      .map((each) => ({ ...each, by, isIndirect: true }));
  };
  return {
    name,
    version: entry.at('version').text(),
    code: codeOfWheels(files.flatMap((list) => list.list().map((each) => each.at('file').text()))),
    hasRanges: true,
    needs: (extras) => [
      pythonDemand(entry.at('python-versions').parsed(poetryRange), name),
      ...[undefined, ...extras].flatMap(demandsOf),
    ],
  };
}
