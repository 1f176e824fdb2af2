/** Reads a `pyproject.toml`: the tables of PEP 621, dependency groups, and those of Poetry and uv. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readToml, type Value } from './documents.ts';
import { holds, normalized, type Environment } from './markers.ts';
import type { PythonProject } from './python-project.ts';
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
    const python = each
      .at('python')
      .parsed((text) => poetryRange(text.replace(/^\d+\.\d+$/, '$&.*')));
    const applies =
      allows(python, environment.version) &&
      ['', 'linux'].includes(each.at('platform').text()) &&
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

/** One file. Its methods throw a ToolError with the key of what is wrong. */
export class Pyproject {
  readonly #project: PythonProject;
  readonly #document: Value;
  readonly #poetry: Value;
  readonly #uv: Value;
  readonly #name: string;

  constructor(project: PythonProject, document: Value) {
    this.#project = project;
    this.#document = document;
    this.#poetry = document.at('tool', 'poetry');
    this.#uv = document.at('tool', 'uv');
    this.#name = normalized(document.at('project', 'name').text());
  }

  /** All parts that it has. */
  get parts(): Parts {
    const namesOf = (entries: [string, Value][]): string[] => [
      ...new Set(entries.map(([name]) => name)),
    ];
    return { extras: namesOf(this.#extras()), groups: namesOf(this.#groups()) };
  }

  /** Adds the main dependencies, and those of these parts. */
  add({ extras, groups }: Parts): void {
    if (this.#isNew('main')) this.#addMain();
    for (const extra of extras) this.#addExtra(extra);
    for (const group of groups) this.#addGroup(group);
  }

  #isNew(...key: string[]): boolean {
    return this.#project.isNew(realpathSync(this.#document.file), ...key);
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
    const listed = document.at('project', 'dependencies');
    this.#addList(listed);
    this.#addTable(this.#poetry.at('dependencies'));
    // It is Poetry's name for the main dependencies.
    this.#addTable(this.#poetry.at('group', 'main', 'dependencies'));
    this.#addList(this.#uv.at('constraint-dependencies'), project.constraints);
    this.#addList(this.#uv.at('override-dependencies'), project.overrides);
    const isDynamic = document.at('project', 'dynamic').texts().includes('dependencies');
    if (isDynamic && !this.#poetry.at('dependencies').exists) {
      this.#addFiles(
        document.at('tool', 'setuptools', 'dynamic', 'dependencies', 'file'),
        document.at('tool', 'hatch', 'metadata', 'hooks', 'requirements_txt', 'files'),
      );
    } else if (listed.list().length === 0)
      for (const member of this.#members()) localProjects(project)(member, []);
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

  #extras(): [string, Value][] {
    return [
      this.#document.at('project', 'optional-dependencies'),
      this.#poetry.at('extras'),
      this.#document.at('tool', 'setuptools', 'dynamic', 'optional-dependencies'),
    ].flatMap((table) =>
      table.entries().map(([name, value]): [string, Value] => [normalized(name), value]),
    );
  }

  #addExtra(extra: string): void {
    if (!this.#isNew('extra', extra)) return;
    for (const [name, value] of this.#extras()) {
      if (name !== extra) continue;
      if (!Array.isArray(value.raw)) this.#addFiles(value.at('file'));
      // Poetry's extras have only names. The versions and markers are with its other dependencies.
      else if (
        this.#poetry
          .at('extras')
          .entries()
          .some(([, each]) => each.raw === value.raw)
      )
        this.#addTable(this.#poetry.at('dependencies'), value.texts().map(normalized));
      else this.#addList(value);
    }
  }

  #groups(): [string, Value][] {
    const groups: [string, Value][] = [
      ...this.#document.at('dependency-groups').entries(),
      ...this.#document.at('tool', 'pdm', 'dev-dependencies').entries(),
      ...this.#poetry
        .at('group')
        .entries()
        .filter(([name]) => name !== 'main')
        .map(([name, group]): [string, Value] => [name, group.at('dependencies')]),
      ['dev', this.#poetry.at('dev-dependencies')],
      ['dev', this.#uv.at('dev-dependencies')],
    ];
    return groups
      .filter(([, value]) => value.exists)
      .map(([name, value]) => [normalized(name), value]);
  }

  #addGroup(group: string): void {
    if (!this.#isNew('group', group)) return;
    for (const [name, value] of this.#groups()) {
      if (name !== group) continue;
      if (Array.isArray(value.raw)) this.#addList(value);
      else this.#addTable(value);
    }
  }

  #addList(list: Value, into: Demand[] = this.#project.demands): void {
    for (const item of list.list()) {
      if (typeof item.raw === 'object' && item.at('include-group').exists) {
        const group = normalized(item.at('include-group').text());
        if (!this.parts.groups.includes(group))
          throw item.error(
            `it includes the group ${group}, which does not exist; correct the name`,
          );
        this.#addGroup(group);
        continue;
      }
      const requirement = item.parsed((text) => parseRequirement(text, this.#project));
      if (requirement === undefined) continue;
      if (requirement.name === this.#name)
        for (const extra of requirement.extras) this.#addExtra(extra);
      else
        this.#addRequirement(
          { ...requirement, location: requirement.location ?? this.#sourceOf(requirement.name) },
          into,
        );
    }
  }

  /** @param optional - The optional dependencies to add, in place of all that are not optional. */
  #addTable(table: Value, optional?: readonly string[]): void {
    for (const [name, value] of table.entries()) {
      if (name === 'python') continue;
      for (const each of poetryRequirements(name, value, this.#project))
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
