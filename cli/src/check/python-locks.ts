/** Reads `uv.lock` and `poetry.lock`. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readToml, type Value } from './documents.ts';
import { byName, codeOfWheels, type Code, type Release } from './library.ts';
import { holds, normalized, type Environment } from './markers.ts';
import { poetryRequirements, seemsCompiled } from './pyproject.ts';
import { partName, type PythonProject } from './python-project.ts';
import { allows, anyVersion, poetryRange, pythonRange, type Range } from './ranges.ts';
import { extrasOf, leniently, pythonDemand, splitMarker, type Demand } from './requirement.ts';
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

/** Returns the releases that are locked for the project's Python on Linux. @throws ToolError */
export function readLock(path: string, project: PythonProject): Release[] {
  const lock = readToml(path);
  const entries = lock.at('package').list();
  const { version } = project;
  if (!path.endsWith('uv.lock')) {
    const runs = (entry: Value): boolean => allows(pythonOf(entry), version);
    return preferring(entries, entries.filter(runs)).map((each) =>
      poetryRelease(each, lock, version),
    );
  }
  if (lock.at('version').raw !== 1)
    throw lock
      .at('version')
      .error('only the format 1 is known; check the directory that uv installs the libraries into');
  const chosen = chosenParts(lock, project);
  const environment = { version, extras: chosen };
  const possible = entries.filter((entry) => {
    const markers = entry.at('resolution-markers');
    return !markers.exists || markers.list().some((each) => isTrue(each, environment));
  });
  const requested = new Set(entries.flatMap(requestedExtras));
  return preferring(possible, reached(possible, environment)).map((entry) =>
    uvRelease(entry, environment, requested),
  );
}

const nameOf = (entry: Value): string => normalized(entry.at('name').text());
const isTrue = (marker: Value, environment: Environment): boolean =>
  marker.parsed((text) => holds(text, environment));

/** The versions of Python that a release of `poetry.lock` declares. */
function pythonOf(entry: Value): Range {
  const { raw } = entry.at('python-versions');
  return leniently(() => poetryRange(typeof raw === 'string' ? raw : ''))[0] ?? anyVersion;
}

/** Leaves out the other releases of the libraries that have a preferred one. */
function preferring(entries: readonly Value[], preferred: readonly Value[]): Value[] {
  const names = new Set(preferred.map(nameOf));
  return [...preferred, ...entries.filter((entry) => !names.has(nameOf(entry)))];
}

/** If parts of a project exclude each other, the markers of `uv.lock` test for them as if they were extras. */
function chosenParts(lock: Value, project: PythonProject): string[] {
  const wanted = new Set([
    ...project.chosen,
    ...project.demands.flatMap(({ name, extras }) => [
      partName('project', name),
      ...extras.map((extra) => partName('extra', name, extra)),
    ]),
  ]);
  // Each marker compares all of these, so only the dependencies that can conflict are added.
  const chosen = new Set(project.chosen);
  for (const conflict of lock.at('conflicts').list()) {
    const together = conflict.list().flatMap((item) => {
      const kind = (['extra', 'group'] as const).find((key) => item.at(key).exists) ?? 'project';
      const [owner, part] = [item.at('package').text(), item.at(kind).text()];
      const name = partName(kind, owner, part);
      if (!wanted.has(name)) return [];
      chosen.add(name);
      return `the ${kind} ${part || owner}`;
    });
    if (together.length > 1)
      throw conflict.error(`${together.join(' and ')} exclude each other; check one at a time`);
  }
  return [...chosen];
}

/** The entries that uv would install. A library can have several, and then each dependency names its version. */
function reached(entries: readonly Value[], environment: Environment): Value[] {
  const named = byName(entries.map((entry) => ({ name: nameOf(entry), entry })));
  const found = new Set<Value>();
  const followed = new Set<unknown>();
  const queue: Value[] = [];
  const add = (entry: Value, lists: readonly Value[]): void => {
    found.add(entry);
    for (const list of [entry.at('dependencies'), ...lists]) {
      if (!followed.has(list.raw)) queue.push(...list.list());
      followed.add(list.raw);
    }
  };
  for (const entry of entries.filter(folderOf)) {
    const listsOf = (kind: 'extra' | 'group', key: string): Value[] =>
      entry
        .at(key)
        .entries()
        .filter(([part]) => environment.extras?.includes(partName(kind, nameOf(entry), part)))
        .map(([, list]) => list);
    add(entry, [
      ...listsOf('extra', 'optional-dependencies'),
      ...listsOf('group', 'dev-dependencies'),
    ]);
  }
  for (const dependency of queue) {
    if (!isTrue(dependency.at('marker'), environment)) continue;
    const extras = dependency.at('extra').texts();
    for (const { entry } of named.get(nameOf(dependency)) ?? []) {
      if (['', entry.at('version').text()].includes(dependency.at('version').text()))
        add(
          entry,
          extras.map((extra) => entry.at('optional-dependencies', extra)),
        );
    }
  }
  return [...found];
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
  const wheels = entry
    .at('wheels')
    .list()
    .map(
      (wheel) => ['filename', 'url', 'path'].map((key) => wheel.at(key).text()).find(Boolean) ?? '',
    );
  return codeOfWheels(wheels.map((each) => each.replace(/[?#].*/, '')));
}

function uvRelease(
  entry: Value,
  environment: Environment,
  requested: ReadonlySet<string>,
): Release {
  const name = nameOf(entry);
  const isLocal = folderOf(entry) !== undefined;
  const path = beside(entry.file, `${folderOf(entry)}/pyproject.toml`);
  const document = isLocal && existsSync(path) ? readToml(path) : undefined;
  const python = document?.at('project', 'requires-python').parsed(pythonRange) ?? anyVersion;
  const demandsOf = (list: Value, by: string, extras: readonly string[]): Demand[] =>
    list
      .list()
      .filter((each) => isTrue(each.at('marker'), environment))
      .map((each) => {
        const specifiers = entry
          .at('metadata', 'requires-dist')
          .list()
          .filter((one) => nameOf(one) === nameOf(each))
          .filter((one) => isTrue(one.at('marker'), { ...environment, extras }))
          .map((one) => one.at('specifier').parsed(pythonRange).text);
        const range = pythonRange(specifiers.filter(Boolean).join());
        const needed = { name: nameOf(each), extras: each.at('extra').texts() };
        return { ...needed, range, by, isIndirect: !isLocal };
      });
  return {
    name,
    version: entry.at('version').text(),
    code: document === undefined || seemsCompiled(document) ? uvCode(entry) : 'pure',
    hasRanges: isLocal,
    needs: (extras) => [
      pythonDemand(python, path),
      ...demandsOf(entry.at('dependencies'), name, []),
      ...extras.flatMap((extra) => {
        const [list, by] = [entry.at('optional-dependencies', extra), `${name}[${extra}]`];
        // The file omits an empty extra, and one that the project has added since.
        return list.exists || requested.has(by) ? demandsOf(list, by, [extra]) : notLocked(by);
      }),
    ],
  };
}

/** No release has a name such as `uvicorn[standard]`, so that extra is reported as not checked. */
function notLocked(extra: string): Demand {
  return { name: extra, extras: [], range: anyVersion, by: extra, isIndirect: true };
}

function poetryRelease(entry: Value, lock: Value, version: string): Release {
  const name = nameOf(entry);
  // Before its version 1.3, Poetry listed the files at the end.
  const files = [entry.at('files'), lock.at('metadata', 'files', entry.at('name').text())];
  const dependencies = entry.at('dependencies').entries();
  const demandsOf = (by: string, extras: readonly string[]): (Demand & { isOptional: boolean })[] =>
    dependencies
      .flatMap(([key, value]) => poetryRequirements(key, value, { version, extras }))
      .map((each) => ({ ...each, by, isIndirect: true }));
  const demandsOfExtra = (extra: string): Demand[] => {
    const by = `${name}[${extra}]`;
    const wanted = entry
      .at('extras')
      .entries()
      .flatMap(([key, list]) => (normalized(key) === extra ? list.list() : []))
      .filter((each) =>
        each.parsed((text) => holds(splitMarker(text, true)[1], { version, extras: [extra] })),
      )
      .map((each) => {
        const [, library = '', extras = ''] = /^([\w.-]*)(\[[^\]]*)?/.exec(each.text()) ?? [];
        return { name: normalized(library), extras: extrasOf(extras) };
      });
    const names = wanted.map((each) => each.name);
    // The file lists all extras, but has the dependencies only of those that were asked for.
    const locked = [name, ...dependencies.map(([key]) => normalized(key))];
    const isLocked = names.every((each) => locked.includes(each));
    return [
      ...demandsOf(by, [extra]).filter((each) => names.includes(each.name)),
      // An extra can include others of the same library.
      ...wanted
        .filter((each) => each.name === name)
        .map((each) => ({ ...each, range: anyVersion, by, isIndirect: true })),
      ...(isLocked ? [] : [notLocked(by)]),
    ];
  };
  return {
    name,
    version: entry.at('version').text(),
    code: codeOfWheels(files.flatMap((list) => list.list().map((each) => each.at('file').text()))),
    hasRanges: true,
    needs: (extras) => [
      pythonDemand(pythonOf(entry), name),
      ...demandsOf(name, []).filter(({ isOptional }) => !isOptional),
      ...extras.flatMap(demandsOfExtra),
    ],
  };
}
