/** Asks the builds of Python and PHP what they have built in, for `backtab check` and for resolvers. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ports } from '../../builder/gallery.ts';
import { withDependencies, type Recipe } from '../../builder/ports/recipe.ts';
import { BUILT_IN, type BuiltInFile } from '../../cli/src/check/built-in.ts';
import { archiveTree } from '../../cli/src/check/file-trees.ts';
import { normalized } from '../../cli/src/check/markers.ts';
import { allows, pythonRange } from '../../cli/src/check/ranges.ts';
import type { Start } from '../../cli/src/up/cluster.ts';
import { frozenDisks } from '../../shim/src/nodejs/index.ts';
import { cachedFile, diskAfter } from './frozen-files.ts';
import { describeSource } from './notices.ts';

/** The paths of a package's files, by their names in it. */
type Resources = Record<string, string>;

const SITE_PACKAGES = 'lib/python3.13/site-packages/';

/** These work with libpq in any version. The first falls back to ctypes when the others do not load. */
const psycopg = ['psycopg', 'psycopg-binary', 'psycopg-c'];

/**
 * The constraints that are wider than the built-in release. cffi has wheels for Python 3.13 only from 1.17 on, and
 * uv would try to compile an older one. Projects pin all releases of psycopg2 2.9, and work with each.
 */
function widerRange(name: string, version: string): string | undefined {
  if (name === 'cffi' && allows(pythonRange('<1.17'), version)) return `>=${version}`;
  return name.startsWith('psycopg2') ? `==${version.split('.', 2).join('.')}.*` : undefined;
}

const fileWith = (text: string): Promise<string> =>
  cachedFile([], text, () => Promise.resolve(Buffer.from(text)));
const jsonFile = (file: BuiltInFile): Promise<string> =>
  fileWith(`${JSON.stringify(file, null, 2)}\n`);

/** Resolves to `built-in.json` and `constraints.txt` for the Python whose `/usr` is this image. */
export async function pythonResources(image: string): Promise<Resources> {
  const files = await archiveTree(readFileSync(image));
  const found = (path: string, pattern: RegExp): string => {
    const value = pattern.exec(new TextDecoder().decode(files.get(path)?.read()))?.[1];
    if (value === undefined) throw new Error(`${path} in ${image} does not match ${pattern}`);
    return value;
  };
  const installed = [...files.keys()].filter((path) => path.startsWith(SITE_PACKAGES)).sort();
  const versions = installed
    .filter((path) => path.endsWith('.dist-info/METADATA'))
    .map(
      (path) => [normalized(found(path, /^Name: (.+)/m)), found(path, /^Version: (.+)/m)] as const,
    )
    // It is the same library, with wheels.
    .flatMap(([name, version]) =>
      [name, ...(name === 'psycopg2' ? ['psycopg2-binary'] : [])].map(
        (each) => [each, version] as const,
      ),
    );
  const tops = installed.map(
    (path) => /^[^/.]*/.exec(path.slice(SITE_PACKAGES.length).replace(/^[^/]*-.*/, ''))?.[0] ?? '',
  );
  const findsLibpq = tops.includes('_backtab_overrides');
  const wider = Object.fromEntries(
    versions.flatMap(([name, version]) => {
      const range = widerRange(name, version);
      return range === undefined ? [] : [[name, range] as const];
    }),
  );
  const libraries = Object.fromEntries(versions);
  const inFull = librariesOfFull().filter(
    (name) => !(name in libraries) && !(findsLibpq && psycopg.includes(name)),
  );
  const constraints = [
    '# The libraries that are built in. Give this file to uv or pip with -c, so that they choose others that fit.',
    ...versions.map(([name, version]) =>
      name in wider
        ? `${name}${wider[name]}  # ${version} is used in its place.`
        : `${name}==${version}`,
    ),
  ];
  const source = await describeSource(ports.recipes.get('python-3.13'));
  return {
    [BUILT_IN]: await jsonFile({
      language: 'Python',
      version: source.version.replace(/[^\d.].*/, ''),
      libraries,
      supported: Object.fromEntries(findsLibpq ? psycopg.map((name) => [name, 'libpq']) : []),
      modules: [...new Set(tops)].filter((name) => !/^(_backtab|__pycache__$|$)/.test(name)),
      wider,
      inFull,
    }),
    'constraints.txt': await fileWith(`${constraints.join('\n')}\n`),
  };
}

/** They come from its recipe, so that the plain package can be built alone. A library's port has its name. */
function librariesOfFull(): string[] {
  const full = recipeOf('python-3.13-full');
  if (full === undefined) return [];
  const libraries = withDependencies(full.depends)
    .filter(({ depends }) => withDependencies(depends).some(({ name }) => name === 'python-3.13'))
    .map(({ name }) => name);
  return [...libraries, ...psycopg].sort();
}

/** Writes the platform packages under the names that Composer gives them. */
const LIST_PLATFORM = String.raw`
$number = fn ($text) => preg_match('/\d+(\.\d+){0,3}/', (string) $text, $match) ? $match[0] : '0';
$php = $number(PHP_VERSION);
$all = ['php' => $php];
foreach (['64bit' => PHP_INT_SIZE === 8, 'ipv6' => defined('AF_INET6'), 'zts' => PHP_ZTS, 'debug' => PHP_DEBUG] as $name => $has)
  if ($has) $all["php-$name"] = $php;
foreach (array_diff(get_loaded_extensions(), ['Core', 'standard']) as $name)
  $all['ext-' . strtr(strtolower($name), ' ', '-')] = $number(phpversion($name));
foreach ([
  'gd' => 'GD_VERSION', 'gmp' => 'GMP_VERSION', 'iconv' => 'ICONV_VERSION', 'icu' => 'INTL_ICU_VERSION',
  'libsodium' => 'SODIUM_LIBRARY_VERSION', 'libxml' => 'LIBXML_DOTTED_VERSION', 'libxslt' => 'LIBXSLT_DOTTED_VERSION',
  'openssl' => 'OPENSSL_VERSION_TEXT', 'pcre' => 'PCRE_VERSION', 'xsl' => 'LIBXSLT_DOTTED_VERSION', 'zlib' => 'ZLIB_VERSION',
] as $name => $constant)
  if (defined($constant)) $all["lib-$name"] = $number(constant($constant));
if (extension_loaded('curl')) $all['lib-curl'] = $number(curl_version()['version']);
ksort($all);
file_put_contents('/platform.json', json_encode($all));`;

/** Runs a PHP, and resolves to its `built-in.json`. */
export async function phpResources(start: Start): Promise<Resources> {
  const platform = await cachedFile([import.meta.filename, start.program], null, async () => {
    // The package's server.ts loads OPcache too.
    const disk = await diskAfter(
      { ...start, args: ['-d', 'zend_extension=opcache', '-r', LIST_PLATFORM] },
      {},
    );
    return await frozenDisks.view(disk).read('/platform.json');
  });
  // cast: the script has written it.
  const libraries = JSON.parse(readFileSync(platform, 'utf8')) as Record<string, string> & {
    php: string;
  };
  const inFull = extensionsOfFull().filter((name) => !(name in libraries));
  return {
    [BUILT_IN]: await jsonFile({ language: 'PHP', version: libraries.php, libraries, inFull }),
  };
}

/** They come from the options of `configure` in its recipe, so that the plain package can be built alone. */
function extensionsOfFull(): string[] {
  const build = recipeOf('php-8.4-full')?.functions.get('build') ?? '';
  return Array.from(build.matchAll(/--(?:enable|with)-\{?([^\s}]+)/g), ([, names = '']) => names)
    .flatMap((names) => names.split(',').map((name) => `ext-${name.replace(/\W.*/, '')}`))
    // These are formats of gd.
    .filter((name) => !/^ext-(avif|freetype|jpeg|webp)$/.test(name));
}

/** A release may lack a full package, and then nothing must recommend it. */
function recipeOf(name: string): Recipe | undefined {
  return existsSync(join(ports.recipes.directory, name)) ? ports.recipes.get(name) : undefined;
}
