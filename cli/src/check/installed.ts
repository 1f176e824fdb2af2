/** Checks Python libraries that are installed: a directory that uv has filled, wheels, or an image. */
import type { BuiltIn } from './built-in.ts';
import { unzipped, type FileTree } from './file-trees.ts';
import type { Finding, Outcome } from './findings.ts';
import { isGuarded } from './guarded-imports.ts';
import type { Code, Release } from './library.ts';
import { normalized } from './markers.ts';
import { PythonProject } from './python-project.ts';
import { checkPython } from './python.ts';
import { anyVersion, pythonRange } from './ranges.ts';
import { leniently, parseRequirement, pythonDemand, type Demand } from './requirement.ts';
import { owners } from './well-known.ts';

const EXTENSION_MODULE = /\.(cpython-\d+t?-[\w-]+\.so|abi3(-[\w-]+)?\.so|cp\d+t?-\w+\.pyd)$/;
const SHARED_LIBRARY = /\.(so(\.\d+)*|dylib|dll|pyd)$/;
const METADATA = /^([^/]+\.(?:dist-info(?=\/METADATA)|egg-info(?=\/PKG-INFO)))\/[^/]+$/;

/** What the package puts into an image in place of an extension; see ports/python-3.13/compiled-code.ts. */
const STUB = /^raise ImportError\(\s+f"\{__name__\} is compiled for another machine/;
const LONGEST_STUB = 1000;

/** A directory of `sys.path`. */
export interface Root {
  readonly files: FileTree;
  /** Its path, if it comes before the built-in libraries. */
  readonly before?: string;
}

/** Whether a directory has installed libraries or wheels, and so is not a project. */
export function hasLibraries(names: readonly string[]): boolean {
  return names.some((name) => /\.(dist-info|whl)$/.test(name));
}

/** Judges all libraries that a node would find. @throws Error if a wheel is damaged */
export function checkInstalled(roots: readonly Root[], builtIn: BuiltIn): Outcome {
  const project = new PythonProject(builtIn.version);
  const ofFiles: Finding[] = [];
  // A later release takes precedence.
  const releases = roots.toReversed().flatMap(({ files, before }) => {
    const wheels = [...files].filter(([path]) => before === undefined && /^[^/]+\.whl$/.test(path));
    ofFiles.push(
      ...(before === undefined ? sourceArchives(files) : hiddenBy(before, files, builtIn)),
      ...editables(files),
    );
    return [
      ...releasesIn(files, builtIn),
      ...wheels.flatMap(([path, { read }]) => releasesIn(unzipped(read(), path), builtIn, true)),
    ];
  });
  if (releases.length === 0)
    project.addGap('libraries', 'none were found; check the directory that uv installs them into');
  for (const { name } of releases)
    project.demands.push({ name, extras: [], range: anyVersion, by: '' });
  const { findings } = checkPython(project, releases, builtIn, true);
  return { findings: [...ofFiles, ...findings], unchecked: [] };
}

const topOf = (path: string): string => /^[^/.]*/.exec(path)?.[0] ?? '';
const textOf = (files: FileTree, path: string): string =>
  new TextDecoder().decode(files.get(path)?.read());

/** `pip download` leaves one for each library without a wheel. */
function sourceArchives(files: FileTree): Finding[] {
  return [...files.keys()]
    .filter((path) => /^[^/]+-\d[^/]*\.tar\.gz$/.test(path))
    .map((name) => ({
      status: 'missing',
      name,
      detail:
        'it is not a wheel, so Python will not start; install the libraries into a directory, and give that',
    }));
}

/** Such a library is only a link to a folder of the user's machine. */
function editables(files: FileTree): Finding[] {
  return [...files.keys()]
    .filter((path) => /^[^/]+\.dist-info\/direct_url\.json$/.test(path))
    .filter((path) => /"editable":\s*true/.test(textOf(files, path)))
    .map((path) => ({
      status: 'unknown',
      name: normalized(path.replace(/-.*/, '')),
      detail: 'it is editable, so its code is not here; install it without -e, unless it is in app',
    }));
}

function hiddenBy(directory: string, files: FileTree, { modules }: BuiltIn): Finding[] {
  const tops = new Set(compiledModules(files).map(topOf));
  return modules
    .filter((name) => tops.has(name) && files.has(`${name}/__init__.py`))
    .map((name) => ({
      status: 'conflict',
      name,
      detail: `its copy in ${directory} hides the built-in one, and will not load; remove it, or give it only in the option packages`,
    }));
}

/** The paths without their endings of the extensions for which Python would find nothing that works. */
function compiledModules(files: FileTree): string[] {
  const found = [...files].flatMap(([path, { size }]) => {
    const isStub = path.endsWith('.py') && size < LONGEST_STUB && STUB.test(textOf(files, path));
    const stem = path.replace(isStub ? /\.py$/ : EXTENSION_MODULE, '');
    if (stem === path || (!isStub && files.has(`${stem}.py`))) return [];
    // A recipe has linked the first. The second serves modules that exist in Python too.
    return files.has(`${stem}.cpython-313.so`) || stem.endsWith('__mypyc') ? [] : stem;
  });
  return [...new Set(found)].filter(
    (stem) => /^[\w/]+$/.test(stem) && !/(^|\/)tests?\//.test(stem),
  );
}

/** The values of a header, in the format of mail. */
function fields(text: string, key: string): string[] {
  const [headers = ''] = text.split(/\r?\n\r?\n/, 1);
  return Array.from(headers.matchAll(new RegExp(`^${key}:(.*)$`, 'gim')), ([, value = '']) =>
    value.trim(),
  );
}

function releasesIn(files: FileTree, builtIn: BuiltIn, isWheel = false): Release[] {
  const unowned = new Set(compiledModules(files));
  const releaseOf = (
    name: string,
    stems: readonly string[],
    otherwise: Code,
  ): Pick<Release, 'name' | 'code' | 'modules'> => {
    const modules = stems.map((stem) => stem.replaceAll('/', '.'));
    if (stems.length === 0) return { name, code: otherwise };
    const tops = new Set(stems.map(topOf));
    const sources = [...files.keys()].filter(
      (path) => path.endsWith('.py') && tops.has(topOf(path)),
    );
    const texts = sources.map((path) => textOf(files, path));
    const isOptional = modules.every((module) => isGuarded(module, texts));
    return { name, modules, code: isOptional ? 'optional' : 'compiled' };
  };
  const releases: Release[] = [];
  for (const path of files.keys()) {
    const [, folder] = METADATA.exec(path) ?? [];
    if (folder === undefined) continue;
    const metadata = textOf(files, path);
    const name = normalized(fields(metadata, 'Name')[0] ?? folder.replace(/-.*/, ''));
    const recorded = textOf(files, `${folder}/RECORD`).match(/^[^,\r\n]+/gm) ?? [];
    const owned = new Set(recorded.map((each) => each.replace(EXTENSION_MODULE, '')));
    // Debian's packages have no RECORD.
    const tops = recorded.length > 0 ? [] : textOf(files, `${folder}/top_level.txt`).split(/\s+/);
    const stems = [...unowned].filter(
      (stem) => owned.has(stem) || tops.includes(topOf(stem)) || normalized(topOf(stem)) === name,
    );
    for (const stem of stems) unowned.delete(stem);
    const tags = fields(textOf(files, `${folder}/WHEEL`), 'Tag');
    const isBinary = tags.length > 0 && !tags.some((tag) => tag.endsWith('-none-any'));
    const release = releaseOf(name, stems, isBinary ? codeOfRecord(recorded) : 'pure');
    releases.push({
      ...release,
      ...(isWheel && isBinary && { code: 'refused' }),
      version: fields(metadata, 'Version')[0] ?? '',
      hasRanges: true,
      extras: fields(metadata, 'Provides-Extra').map(normalized),
      needs: (extras) => demandsOf(name, metadata, extras, builtIn.version),
    });
  }
  for (const top of new Set([...unowned].map(topOf))) {
    const stems = [...unowned].filter((stem) => topOf(stem) === top);
    // A folder without `__init__.py` is more likely an environment or a build than a package.
    const isImportable = files.has(`${top}/__init__.py`) || stems.includes(top);
    if (isImportable && !builtIn.modules.includes(top))
      releases.push({
        ...releaseOf(owners.get(top) ?? normalized(top.replace(/^_+/, '')), stems, 'pure'),
        version: '',
        hasRanges: true,
        needs: () => [],
      });
  }
  return releases;
}

/** The code of a binary wheel that lacks no extension. It may have a library for ctypes, or a program. */
function codeOfRecord(paths: readonly string[]): Code {
  if (paths.some((path) => EXTENSION_MODULE.test(path))) return 'optional';
  return paths.some((path) => SHARED_LIBRARY.test(path)) ? 'compiled' : 'unknown';
}

function demandsOf(
  name: string,
  metadata: string,
  extras: readonly string[],
  version: string,
): Demand[] {
  const required = (extra: string): Demand[] =>
    fields(metadata, 'Requires-Dist')
      .filter((text) => text.includes('extra') || extra === '')
      .flatMap((text) => leniently(() => parseRequirement(text, { version, extras: [extra] })))
      .map((each) => ({
        ...each,
        by: extra === '' ? name : `${name}[${extra}]`,
        isIndirect: true,
      }));
  return [
    ...fields(metadata, 'Requires-Python').flatMap((text) =>
      leniently(() => pythonDemand(pythonRange(text), name)),
    ),
    ...['', ...extras].flatMap(required),
  ];
}
