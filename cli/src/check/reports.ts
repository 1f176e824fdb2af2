/** Decides what a path is, and checks it. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileError, ToolError } from '../../../builder/errors.ts';
import { examineProgram, ProgramError } from '../../../shim/src/tool/bundle.ts';
import type { BuiltIn, Language } from './built-in.ts';
import { checkComposer } from './composer.ts';
import { readJson, readToml, Value } from './documents.ts';
import { archiveTree, directoryTree, fileOf, type FileTree } from './file-trees.ts';
import { some, type Report } from './findings.ts';
import { checkInstalled, hasLibraries } from './installed.ts';
import { normalized } from './markers.ts';
import { addPylock, isPylock } from './pylock.ts';
import { declaresLibraries, localProjects, Pyproject, type Parts } from './pyproject.ts';
import { findLock, lockNames, readLock } from './python-locks.ts';
import { PythonProject } from './python-project.ts';
import { checkPython } from './python.ts';
import { PYTHON } from './requirement.ts';
import { addRequirements, beside } from './requirements-file.ts';

/** What the user has chosen. */
export interface Choices extends Parts {
  readonly builtInFor: (language: Language, directory: string) => BuiltIn;
}

const MANIFEST = /^(requirements\.txt|pyproject\.toml|composer\.json)$/i;

/** Composer's list of the packages in `vendor`. */
const INSTALLED = 'composer/installed.json';

/** Files that are not read, each with the command that makes a requirements file of it. */
const otherFormats = new Map(
  Object.entries({
    Pipfile: 'pipenv requirements',
    'Pipfile.lock': 'pipenv requirements',
    'pdm.lock': 'pdm export',
    'setup.py': 'uv pip compile setup.py',
    'setup.cfg': 'uv pip compile setup.cfg',
    'environment.yml': 'pip list --format=freeze',
  }),
);

/** Resolves to a report for a file, or for each such file of a project's folder. @throws ToolError */
export async function reportsOf(path: string, choices: Choices): Promise<Report[]> {
  const installed = await installedAt(path).catch((error: unknown) => {
    throw fileError(path, error);
  });
  if (installed === undefined) {
    if (path.endsWith('.wasm') && statSync(path).isFile()) throw notAProject(path);
    const files = statSync(path).isDirectory() ? filesOfProject(path) : [manifestOf(path)];
    return files.map((file) =>
      /\.json$/i.test(file) ? phpReport(file, choices) : pythonReport(file, choices, files),
    );
  }
  const builtIn = choices.builtInFor('Python', dirname(path));
  return [
    {
      ...checkInstalled([{ files: installed }], builtIn),
      files: [path],
      builtIn,
      skipped: [],
      included: [],
    },
  ];
}

async function installedAt(path: string): Promise<FileTree | undefined> {
  if (statSync(path).isDirectory()) {
    const names = readdirSync(path);
    const isProject = names.some((name) => MANIFEST.test(name) || isPylock(name));
    if (!isProject && names.includes('pyvenv.cfg'))
      throw new ToolError(`${path} is a virtual environment; name its directory site-packages`);
    const isInstalled =
      names.some((name) => name.endsWith('.dist-info')) || (!isProject && hasLibraries(names));
    return isInstalled ? directoryTree(path) : undefined;
  }
  if (path.endsWith('.whl')) return new Map([[basename(path), fileOf(readFileSync(path))]]);
  return path.endsWith('.img') ? await archiveTree(readFileSync(path)) : undefined;
}

function filesOfProject(directory: string): string[] {
  const names = readdirSync(directory).sort();
  const files = names
    .filter((name) => MANIFEST.test(name))
    .map((name) => join(directory, name))
    .filter((file) => !/\.toml$/i.test(file) || declaresLibraries(readToml(file)));
  if (files.every((file) => /\.json$/i.test(file)))
    files.push(...names.filter(isPylock).map((name) => join(directory, name)));
  if (files.length > 0) return files;
  const below = names.flatMap((name) => {
    const path = join(directory, name);
    if (/requirements.*\.(txt|in)$/.test(name)) return path;
    if (name.startsWith('.') || statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
      return [];
    const inside =
      name === 'requirements'
        ? readdirSync(path)
        : ['requirements.txt', 'pyproject.toml', 'composer.json'];
    return inside.map((each) => join(path, each)).filter(existsSync);
  });
  const other = names.find((name) => otherFormats.has(name));
  if (other !== undefined) throw otherFormat(join(directory, other));
  // The archives of many PHP applications have no composer.json.
  const isPhp = names.includes('index.php') && below.length === 0;
  if (isPhp || existsSync(join(directory, 'vendor', INSTALLED)))
    return [join(directory, 'composer.json')];
  throw new ToolError(
    `${directory} has no requirements.txt, composer.json, or pyproject.toml with dependencies; name the file${below.length > 0 ? `, such as ${some(below)}` : ''}`,
  );
}

/** The command's name suggests that it checks programs, too. */
function notAProject(path: string): ToolError {
  try {
    examineProgram(new Uint8Array(readFileSync(path)));
  } catch (error) {
    if (error instanceof ProgramError) return new ToolError(`${path}: ${error.message}`);
    return fileError(path, error);
  }
  return new ToolError(
    `${path} is a program, and this command checks only the libraries of Python and PHP projects; start a command with "backtab run", and a library with spawn`,
  );
}

function otherFormat(path: string): ToolError {
  const command = otherFormats.get(basename(path));
  return new ToolError(
    `${path} cannot be checked; write a requirements file with "${command}", and check that`,
  );
}

/** A lock file stands for the file that it was made from. */
function manifestOf(path: string): string {
  const name = basename(path);
  if (otherFormats.has(name)) throw otherFormat(path);
  if (name === 'composer.lock') return join(dirname(path), 'composer.json');
  return lockNames.includes(name) ? join(dirname(path), 'pyproject.toml') : path;
}

/** All its libraries count, so it says nothing about a file such as `docs-requirements.txt`. */
function pylockOf(file: string): string | undefined {
  const path = join(dirname(file), 'pylock.toml');
  return MANIFEST.test(basename(file)) && existsSync(path) ? path : undefined;
}

function phpReport(file: string, { groups, builtInFor }: Choices): Report {
  const root = existsSync(file) ? readJson(file) : new Value(undefined, file);
  // Composer can be given a file of another name.
  if (!MANIFEST.test(basename(file)) && !root.at('require').exists)
    throw new ToolError(
      `${file} is not a file of Composer; name a requirements.txt, pyproject.toml or composer.json`,
    );
  // The archives of many applications have their libraries, and no lock file.
  const vendor = root.at('config', 'vendor-dir').text() || 'vendor';
  const locks = [file.replace(/\.json$/i, '.lock'), beside(file, `${vendor}/${INSTALLED}`)]
    .filter(existsSync)
    .slice(0, 1);
  const builtIn = builtInFor('PHP', dirname(file));
  const withDev = groups.includes('dev');
  const hasDev = root.at('require-dev').entries().length > 0;
  return {
    ...checkComposer(root, locks.map(readJson)[0], withDev, builtIn),
    files: [root.exists ? file : dirname(file), ...locks],
    builtIn,
    skipped: hasDev && !withDev ? ['--group dev'] : [],
    included: hasDev && withDev ? ['--group dev'] : [],
  };
}

/** @param checked - All files of its folder that get a report. */
function pythonReport(file: string, choices: Choices, checked: readonly string[]): Report {
  const builtIn = choices.builtInFor('Python', dirname(file));
  const project = new PythonProject(builtIn.version);
  const lock = isPylock(file) ? file : (findLock(file) ?? pylockOf(file));
  let parts: string[] = [];
  if (/\.toml$/i.test(file) && file !== lock) {
    const document = readToml(file);
    const pyproject = new Pyproject(project, document);
    parts = optionsOf(pyproject.parts);
    if (!declaresLibraries(document) && pyproject.parts.groups.length === 0)
      throw new ToolError(
        `${file} has neither [project] nor [tool.poetry]; name the file that lists the libraries`,
      );
    pyproject.add({
      extras: choices.extras.map(normalized),
      groups: choices.groups.map(normalized),
    });
    const root = join(dirname(lock ?? file), 'pyproject.toml');
    const isMember = dirname(root) !== dirname(file) && existsSync(root);
    (isMember ? new Pyproject(project, readToml(root)) : pyproject).addOverrides();
    const isEmpty =
      project.gaps.length === 0 && project.demands.every(({ name }) => name === PYTHON);
    const others = readdirSync(dirname(file)).filter(
      (name) => otherFormats.has(name) || /requirements/i.test(name),
    );
    const hasList =
      document.at('project', 'dynamic').texts().includes('dependencies') ||
      [['project'], ['tool', 'poetry']].some((keys) => document.at(...keys, 'dependencies').exists);
    const isCovered = checked.some((each) => /\.txt$/i.test(each));
    if ((isEmpty || !declaresLibraries(document)) && others.length > 0 && !isCovered)
      project.addGap(
        file,
        `the libraries seem to be in ${some(others)}; check that, or the directory that uv installs them into`,
      );
    // The key may be misspelled, or in the wrong table.
    else if (isEmpty && !isCovered && !hasList)
      project.addGap(file, '[project] has no "dependencies"; add them, or an empty list');
  } else if (file !== lock) {
    addRequirements(project, file, localProjects(project));
    if (project.demands.length + project.gaps.length === 0)
      project.addGap(file, 'it lists no libraries for Linux; check that it is the right file');
  }
  const pylock =
    lock !== undefined && isPylock(lock) ? addPylock(project, lock, choices) : undefined;
  if (pylock !== undefined) parts = [...new Set([...parts, ...optionsOf(pylock.parts)])];
  const releases = pylock?.releases ?? (lock === undefined ? [] : readLock(lock, project));
  const chosen = optionsOf(choices);
  return {
    ...checkPython(project, releases, builtIn),
    files: [...new Set([file, lock ?? file])],
    builtIn,
    skipped: parts.filter((each) => !chosen.includes(each)),
    included: parts.filter((each) => chosen.includes(each)),
  };
}

/** The options of the command that choose these parts. */
export function optionsOf({ extras, groups }: Parts): string[] {
  return [
    ...extras.map((name) => `--extra ${normalized(name)}`),
    ...groups.map((name) => `--group ${normalized(name)}`),
  ];
}
