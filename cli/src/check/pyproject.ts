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

function partsOf(
  entries: readonly [string, Value][],
  add: (value: Value, name: string) => void,
): Part[] {
  return entries
    .filter(([, value]) => value.exists)
    .map(([name, value]) => ({ name: normalized(name), add: () => add(value, normalized(name)) }));
}

/** The members of a table that have this normalized name. */
function named(table: Value, name: string): Value[] {
  return table.entries().flatMap(([key, value]) => (normalized(key) === name ? value : []));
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

interface PoetryRequirement extends Requirement {
  readonly isOptional: boolean;
  /** Whether its marker asks for an extra. */
  readonly isOfExtra: boolean;
}

/** Reads the value of a dependency of Poetry, which has a requirement for each case that applies. */
export function poetryRequirements(
  name: string,
  value: Value,
  environment: Environment,
): PoetryRequirement[] {
  return value.oneOrMore().flatMap((each) => {
    const base = { name: normalized(name), extras: [], isOptional: false, isOfExtra: false };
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
      isOfExtra: /extra\s*==/.test(each.at('markers').text()),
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
    for (const item of this.#uv.at('constraint-dependencies').list())
      this.#addItem(item, project.constraints);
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
    const list = this.#document.at('project', 'dependencies');
    const tables = this.#tablesOf('main');
    this.#addList(list, tables);
    const dynamic = this.#document.at('project', 'dynamic').texts();
    const isMixed = this.#hasStandardLists;
    if (isMixed && !dynamic.some((key) => key.endsWith('dependencies'))) return;
    // Poetry then supplies what is dynamic: the extras if the main list is there, and otherwise that list.
    const isWanted = ({ isOptional, isOfExtra }: PoetryRequirement): boolean =>
      isMixed && list.list().length > 0 ? isOfExtra : !isOptional && !(isMixed && isOfExtra);
    for (const table of tables) this.#addTable(table, isWanted);
  }

  /** Whether `[project]` names a library. Since its version 2, Poetry's own table then only adds details. */
  get #hasStandardLists(): boolean {
    const project = this.#document.at('project');
    const extras = project
      .at('optional-dependencies')
      .entries()
      .map(([, list]) => list);
    return [project.at('dependencies'), ...extras].some((list) => list.list().length > 0);
  }

  /** Poetry's tables for a group. It calls the main dependencies, with all extras, `main`. */
  #tablesOf(group: string): Value[] {
    const tables = named(this.#poetry.at('group'), group).map((each) => each.at('dependencies'));
    if (group === 'main') tables.unshift(this.#poetry.at('dependencies'));
    if (group === 'dev') tables.push(this.#poetry.at('dev-dependencies'));
    return tables;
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
        this.#addList(list, this.#tablesOf('main')),
      ),
      // Poetry's extras have only names. The versions and markers are with its other dependencies.
      ...partsOf(this.#poetry.at('extras').entries(), (names) => {
        if (!this.#hasStandardLists)
          this.#addTable(this.#poetry.at('dependencies'), ({ name }) =>
            names.texts().map(normalized).includes(name),
          );
      }),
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
    const standard = this.#document.at('dependency-groups');
    // Beside a standard group with libraries, Poetry's table only adds details too.
    const addTable = (table: Value, group: string): void => {
      const items = named(standard, group).flatMap((list) => list.list());
      if (!items.some(({ raw }) => typeof raw === 'string')) this.#addTable(table);
    };
    const ofPoetry = partsOf(this.#poetry.at('group').entries(), (group, own) => {
      addTable(group.at('dependencies'), own);
      for (const name of group.at('include-groups').list()) this.#include(name);
    });
    return [
      ...partsOf(standard.entries(), (list, name) => this.#addList(list, this.#tablesOf(name))),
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

  /** @param tables - Those of Poetry that may have details of the list's libraries. */
  #addList(list: Value, tables: readonly Value[] = []): void {
    for (const item of list.list()) {
      if (typeof item.raw === 'object' && item.at('include-group').exists)
        this.#include(item.at('include-group'));
      else this.#addItem(item, this.#project.demands, tables);
    }
  }

  #addItem(item: Value, into: Demand[], tables: readonly Value[] = []): void {
    const requirement = item.parsed((text) => parseRequirement(text, this.#environment));
    if (requirement === undefined) return;
    const { name, extras, location = this.#sourceOf(name) } = requirement;
    if (name === this.#name) {
      for (const extra of extras) this.#addExtra(extra);
      return;
    }
    const cases = tables
      .flatMap((table) => named(table, name))
      .flatMap((value) => value.oneOrMore());
    const details = cases.flatMap((each) => poetryRequirements(name, each, this.#environment));
    // Poetry installs it only in these cases, unless they all contradict its own marker or extra.
    const mayContradict = (each: Value): boolean =>
      item.text().includes(';') || /extra\s*!=/.test(each.at('markers').text());
    if (details.length === 0 && !cases.every(mayContradict)) return;
    const source = location ?? details.map((each) => each.location).find(Boolean);
    for (const { range } of [requirement, ...details])
      this.#addRequirement({ name, extras, range, location: source }, into);
  }

  #addTable(table: Value, isWanted = (each: PoetryRequirement) => !each.isOptional): void {
    for (const [name, value] of table.entries()) {
      if (name === 'python') continue;
      for (const each of poetryRequirements(name, value, this.#environment))
        if (isWanted(each)) this.#addRequirement(each, this.#project.demands);
    }
  }

  /** Where uv gets a library from, if that is a path or a URL. */
  #sourceOf(library: string): string | undefined {
    return named(this.#uv.at('sources'), library)
      .flatMap((value) => value.oneOrMore())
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
