/** Reads the lock files of PEP 751. They list what is installed, and need not say which library needs which. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { readToml, type Value } from './documents.ts';
import { codeOfWheels, type Code, type Release } from './library.ts';
import { holds, normalized } from './markers.ts';
import { seemsCompiled, type Parts } from './pyproject.ts';
import type { PythonProject } from './python-project.ts';
import { anyVersion, pythonRange } from './ranges.ts';
import { leniently, pythonDemand } from './requirement.ts';
import { beside } from './requirements-file.ts';

/** Whether a file is `pylock.toml` or `pylock.NAME.toml`. */
export function isPylock(path: string): boolean {
  return /^pylock\.([^.]+\.)?toml$/i.test(basename(path));
}

/**
 * Adds a demand for each library that the file installs with the chosen parts.
 *
 * @returns the releases of those libraries, and all parts that the file has
 * @throws ToolError
 */
export function addPylock(
  project: PythonProject,
  path: string,
  chosen: Parts,
): { releases: Release[]; parts: Parts } {
  const lock = readToml(path);
  const entries = installedOf(lock, project, chosen);
  const direct = new Set(project.demands.map(({ name }) => name));
  const indirect = new Set([...entries.values()].flatMap(dependenciesOf));
  const hasGraph = [...entries.values()].some((entry) => entry.at('dependencies').exists);
  project.demands.push(pythonDemand(lock.at('requires-python').parsed(pythonRange), path));
  for (const [name, entry] of entries) {
    const demand = { name, extras: [], range: anyVersion };
    const location = ['vcs', 'directory', 'archive']
      .map((key) => placeOf(entry.at(key)))
      .find(Boolean);
    // Messages name the file only where they cannot name what needs the library.
    project.demands.push({
      ...demand,
      location,
      by: path,
      isLimit: direct.has(name) || indirect.has(name),
    });
    // Any of the others may need the locked version.
    if (!hasGraph && !direct.has(name) && entries.size > 1)
      project.demands.push({ ...demand, by: 'another library', isIndirect: true, isLimit: true });
  }
  const releases = Array.from(entries, ([name, entry]): Release => ({
    name,
    version: entry.at('version').text(),
    code: codeOf(entry),
    hasRanges: false,
    needs: () => [
      ...leniently(() => pythonDemand(pythonRange(entry.at('requires-python').text()), name)),
      ...dependenciesOf(entry)
        .filter((each) => entries.has(each))
        .map((each) => ({ name: each, extras: [], range: anyVersion, by: name, isIndirect: true })),
    ],
  }));
  const parts = { extras: lock.at('extras').texts(), groups: lock.at('dependency-groups').texts() };
  return { releases, parts };
}

const nameOf = (entry: Value): string => normalized(entry.at('name').text());
const placeOf = (source: Value): string => source.at('path').text() || source.at('url').text();

/** The entries whose markers are true, by name. */
function installedOf(lock: Value, project: PythonProject, chosen: Parts): Map<string, Value> {
  const format = lock.at('lock-version');
  if (!/^1(\.\d+)*$/.test(format.text()))
    throw format.error(
      'only the format 1 is known; check the directory that uv installs the libraries into',
    );
  const environment = {
    version: project.version,
    extras: chosen.extras.map(normalized),
    groups: [...lock.at('default-groups').texts(), ...chosen.groups].map(normalized),
  };
  const isTrue = (marker: Value): boolean => marker.parsed((text) => holds(text, environment));
  const entries = new Map<string, Value>();
  const environments = lock.at('environments').list();
  if (environments.length > 0 && !environments.some(isTrue)) {
    project.addGap(
      lock.file,
      `it is not for Python ${project.version} on Linux; lock the project for that`,
    );
    return entries;
  }
  if (!lock.at('packages').exists)
    project.addGap(lock.file, 'it has no [[packages]]; check that it is the right file');
  for (const entry of lock.at('packages').list()) {
    if (!isTrue(entry.at('marker'))) continue;
    const name = nameOf(entry);
    if (name === '') throw entry.error('it has no name; lock the project again');
    if (entries.has(name))
      throw entry.error(
        `two releases of ${name} apply; check one extra or group at a time, or lock the project again`,
      );
    entries.set(name, entry);
  }
  return entries;
}

function dependenciesOf(entry: Value): string[] {
  const listed = entry.at('dependencies').list().map(nameOf);
  // It works with only the locked release of its core.
  return nameOf(entry) === 'pydantic' ? [...listed, 'pydantic-core'] : listed;
}

function codeOf(entry: Value): Code {
  const directory = entry.at('directory');
  if (directory.exists) {
    const path = beside(
      entry.file,
      `${placeOf(directory) || '.'}/${directory.at('subdirectory').text()}/pyproject.toml`,
    );
    return existsSync(path) && !seemsCompiled(readToml(path)) ? 'pure' : 'unknown';
  }
  const files = [...entry.at('wheels').list(), entry.at('archive')];
  return codeOfWheels(
    files.map((file) => file.at('name').text() || placeOf(file).replace(/[?#].*/, '')),
  );
}
