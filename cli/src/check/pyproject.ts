/** Reads a `pyproject.toml`: the tables of PEP 621, dependency groups, and those of Poetry and uv. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readToml, type Value } from './documents.ts';
import { holds, normalized, type Environment } from './markers.ts';
import { partName, type PythonProject } from './python-project.ts';
import { allows, poetryRange, pythonRange } from './ranges.ts';
import { parseRequirement, pythonDemand, type Demand, type Requirement } from './requirement.ts';
import { addRequirements, beside, type AddLocal } from './requirements-file.ts';

/** The tools that build extensions. */
const COMPILERS = /^(cffi|cython|maturin|meson|nanobind|pybind11|scikit.build|setuptools.rust)/i;

/** The optional parts of a project, by their normalized names. */
export interface Parts {
  readonly extras: readonly string[];
  readonly groups: readonly string[];
}

/** An extra or a group. Several tables can have one of the same name. */
interface Part {
  readonly name: string;
  readonly add: () => void;
}

function partsOf(entries: readonly [string, Value][], add: (value: Value) => void): Part[] {
  return entries
    .filter(([, value]) => value.exists)
    .map(([name, value]) => ({ name: normalized(name), add: () => add(value) }));
}

/** Whether a file lists a project's libraries, and does not only configure tools. */
export function declaresLibraries(document: Value): boolean {
  const tables = [['project'], ['tool', 'poetry'], ['tool', 'uv', 'workspace']];
  return tables.some((keys) => document.at(...keys).exists);
}

/** Whether the project's own build seems to compile an extension. */
export function seemsCompiled(document: Value): boolean {
  const tools = document.at('build-system', 'requires').texts();
  return (
    tools.some((each) => COMPILERS.test(each)) ||
    document.at('tool', 'setuptools', 'ext-modules').exists
  );
}

/** Returns the function with which a requirements file adds a project of this machine. */
export function localProjects(project: PythonProject): AddLocal {
  return (directory, extras) => {
    const path = join(directory, 'pyproject.toml');
    const document = existsSync(path) ? readToml(path) : undefined;
    if (document === undefined || !declaresLibraries(document)) return false;
    new Pyproject(project, document).add({ extras, groups: [] });
    return true;
  };
}

/** Reads the value of a dependency of Poetry, which has a requirement for each case that applies. */
export function poetryRequirements(
  name: string,
  value: Value,
  environment: Environment,
): (Requirement & { readonly isOptional: boolean })[] {
  return value.oneOrMore().flatMap((each) => {
    const base = { name: normalized(name), extras: [], isOptional: false };
    if (typeof each.raw === 'string') return { ...base, range: each.parsed(poetryRange) };
    // Here `3.13` stands for all its releases.
    const python = each
      .at('python')
      .parsed((text) =>
        poetryRange(text.replaceAll(/(?<=^|\|)[\s=]*(\d+\.\d+)\s*(?=$|\|)/g, '$1.*')),
      );
    const applies =
      allows(python, environment.version) &&
      includesLinux(each.at('platform').text()) &&
      each.at('markers').parsed((marker) => holds(marker, environment));
    if (!applies) return [];
    return {
      ...base,
      extras: each.at('extras').texts().map(normalized),
      range: each.at('version').parsed(poetryRange),
      location: ['path', 'git', 'url'].map((key) => each.at(key).text()).find(Boolean),
      isOptional: each.at('optional').raw === true,
    };
  });
}

/** Reads Poetry's `platform`, such as `linux || darwin` or `!=win32`. */
function includesLinux(platforms: string): boolean {
  const isTrue = (clause: string): boolean => /^(=*linux|\*?|!=(?!linux$).*)$/.test(clause);
  return platforms
    .replaceAll(/\s/g, '')
    .split(/\|+/)
    .some((each) => each.split(',').every(isTrue));
}

/** One file. Its methods throw a ToolError with the key of what is wrong. */
export class Pyproject {
  readonly #project: PythonProject;
  readonly #document: Value;
  readonly #poetry: Value;
  readonly #uv: Value;
  readonly #name: string;
  /** Poetry's projects have markers such as `extra == "gpu"` in their own dependencies. */
  readonly #environment: { version: string; extras: string[] };

  constructor(project: PythonProject, document: Value) {
    this.#project = project;
    this.#document = document;
    this.#poetry = document.at('tool', 'poetry');
    this.#uv = document.at('tool', 'uv');
    this.#name = normalized(document.at('project', 'name').text());
    this.#environment = { version: project.version, extras: [] };
  }

  /** All parts that it has. */
  get parts(): Parts {
    const namesOf = (parts: Part[]): string[] => [...new Set(parts.map(({ name }) => name))];
    return { extras: namesOf(this.#extras()), groups: namesOf(this.#groups()) };
  }

  /** Adds the main dependencies, and those of these parts. */
  add({ extras, groups }: Parts): void {
    this.#environment.extras.push(...extras);
    if (this.#isNew('project')) this.#addMain();
    for (const extra of extras) this.#addExtra(extra);
    for (const group of groups) this.#addGroup(group);
  }

  #isNew(kind: 'project' | 'extra' | 'group', part = ''): boolean {
    this.#project.chosen.add(partName(kind, this.#name, part));
    return this.#project.isNew(realpathSync(this.#document.file), kind, part);
  }

  #addMain(): void {
    const [project, document] = [this.#project, this.#document];
    const { file } = document;
    const python = this.#poetry.at('dependencies', 'python');
    project.demands.push(
      pythonDemand(document.at('project', 'requires-python').parsed(pythonRange), file),
      pythonDemand(
        (typeof python.raw === 'object' ? python.at('version') : python).parsed(poetryRange),
        file,
      ),
    );
    if (seemsCompiled(document))
      project.addGap(
        file,
        'its build seems to compile an extension; check the directory that uv installs it into',
      );
    this.#addDependencies();
    this.#addList(this.#uv.at('constraint-dependencies'), project.constraints);
    const isDynamic = document.at('project', 'dynamic').texts().includes('dependencies');
    if (isDynamic && !this.#poetry.at('dependencies').exists) {
      this.#addFiles(
        document.at('tool', 'setuptools', 'dynamic', 'dependencies', 'file'),
        document.at('tool', 'hatch', 'metadata', 'hooks', 'requirements_txt', 'files'),
      );
    } else if (document.at('project', 'dependencies').list().length === 0)
      for (const member of this.#members()) localProjects(project)(member, []);
  }

  #addDependencies(): void {
    this.#addList(this.#document.at('project', 'dependencies'));
    this.#addTable(this.#poetry.at('dependencies'));
    // It is Poetry's name for the main dependencies.
    this.#addTable(this.#poetry.at('group', 'main', 'dependencies'));
  }

  /** Adds uv's overrides and exclusions, which count only in the installed project, or in the root of its workspace. */
  addOverrides(): void {
    const { overrides, excluded } = this.#project;
    // A table limits an entry to one library's dependencies. Only the lock file shows its effect.
    const listed = (key: string): Value[] =>
      this.#uv
        .at(key)
        .list()
        .filter(({ raw }) => typeof raw !== 'object');
    const nameOf = (item: Value): string => normalized(/[\w.-]+/.exec(item.text())?.[0] ?? '');
    const items = listed('override-dependencies');
    for (const item of items) this.#addItem(item, overrides);
    // An override whose marker is false removes the library.
    const removed = items.filter((item) => !overrides.some(({ name }) => name === nameOf(item)));
    for (const item of [...removed, ...listed('exclude-dependencies')]) excluded.add(nameOf(item));
  }

  /** Adds the requirements files that a build would read. */
  #addFiles(...lists: Value[]): void {
    const [project, { file }] = [this.#project, this.#document];
    const names = lists.flatMap((each) => each.oneOrMore());
    for (const name of names)
      addRequirements(project, beside(file, name.text()), localProjects(project));
    if (names.length === 0)
      project.addGap(
        file,
        'its build computes the dependencies; check the directory that uv installs them into',
      );
  }

  /** The directories of a workspace of uv. */
  #members(): string[] {
    const listed = (key: string): string[] =>
      this.#uv
        .at('workspace', key)
        .texts()
        .flatMap((pattern) => {
          const path = beside(this.#document.file, pattern);
          const [parent, [start = '', end]] = [dirname(path), basename(path).split('*')];
          if (end === undefined && !parent.includes('*')) return path;
          if (!existsSync(join(parent, '/.'))) {
            this.#project.addGap(
              pattern,
              'these members of the workspace were not found; check their folders',
            );
            return [];
          }
          return readdirSync(parent)
            .filter((name) => name.startsWith(start) && name.endsWith(end ?? ''))
            .map((name) => join(parent, name));
        });
    const excluded = listed('exclude');
    return listed('members').filter((each) => !excluded.includes(each));
  }

  #extras(): Part[] {
    const dynamic = this.#document.at('tool', 'setuptools', 'dynamic', 'optional-dependencies');
    return [
      ...partsOf(this.#document.at('project', 'optional-dependencies').entries(), (list) =>
        this.#addList(list),
      ),
      // Poetry's extras have only names. The versions and markers are with its other dependencies.
      ...partsOf(this.#poetry.at('extras').entries(), (names) =>
        this.#addTable(this.#poetry.at('dependencies'), names.texts().map(normalized)),
      ),
      ...partsOf(dynamic.entries(), (table) => this.#addFiles(table.at('file'))),
    ];
  }

  #addExtra(extra: string): void {
    if (!this.#isNew('extra', extra)) return;
    this.#environment.extras.push(extra);
    // Their markers can test for it.
    this.#addDependencies();
    for (const { name, add } of this.#extras()) if (name === extra) add();
  }

  #groups(): Part[] {
    const addList = (list: Value): void => this.#addList(list);
    const addTable = (table: Value): void => this.#addTable(table);
    const ofPoetry = partsOf(this.#poetry.at('group').entries(), (group) => {
      addTable(group.at('dependencies'));
      for (const name of group.at('include-groups').list()) this.#include(name);
    });
    return [
      ...partsOf(this.#document.at('dependency-groups').entries(), addList),
      ...partsOf(this.#document.at('tool', 'pdm', 'dev-dependencies').entries(), addList),
      ...ofPoetry.filter(({ name }) => name !== 'main'),
      ...partsOf([['dev', this.#poetry.at('dev-dependencies')]], addTable),
      ...partsOf([['dev', this.#uv.at('dev-dependencies')]], addList),
    ];
  }

  #addGroup(group: string): void {
    if (!this.#isNew('group', group)) return;
    for (const { name, add } of this.#groups()) if (name === group) add();
  }

  #include(name: Value): void {
    const group = normalized(name.text());
    if (group !== 'main' && !this.parts.groups.includes(group))
      throw name.error(`it includes the group ${group}, which does not exist; correct the name`);
    this.#addGroup(group);
  }

  #addList(list: Value, into: Demand[] = this.#project.demands): void {
    for (const item of list.list()) {
      if (typeof item.raw === 'object' && item.at('include-group').exists)
        this.#include(item.at('include-group'));
      else this.#addItem(item, into);
    }
  }

  #addItem(item: Value, into: Demand[]): void {
    const requirement = item.parsed((text) => parseRequirement(text, this.#environment));
    if (requirement === undefined) return;
    const { name, extras, location = this.#sourceOf(name) } = requirement;
    if (name === this.#name) for (const extra of extras) this.#addExtra(extra);
    else this.#addRequirement({ ...requirement, location }, into);
  }

  /** @param optional - The optional dependencies to add, in place of all that are not optional. */
  #addTable(table: Value, optional?: readonly string[]): void {
    for (const [name, value] of table.entries()) {
      if (name === 'python') continue;
      for (const each of poetryRequirements(name, value, this.#environment))
        if (optional?.includes(each.name) ?? !each.isOptional)
          this.#addRequirement(each, this.#project.demands);
    }
  }

  /** Where uv gets a library from, if that is a path or a URL. */
  #sourceOf(library: string): string | undefined {
    return this.#uv
      .at('sources')
      .entries()
      .flatMap(([name, value]) => (normalized(name) === library ? value.oneOrMore() : []))
      .flatMap((source) => ['path', 'git', 'url'].map((key) => source.at(key).text()))
      .find(Boolean);
  }

  #addRequirement(requirement: Requirement, into: Demand[]): void {
    const { location, extras } = requirement;
    const { file } = this.#document;
    if (location !== undefined && localProjects(this.#project)(beside(file, location), extras))
      return;
    into.push({ ...requirement, by: file });
  }
}
