/** Compares what `composer.json` and `composer.lock` demand of the platform with what is built in. */
import type { BuiltIn } from './built-in.ts';
import type { Value } from './documents.ts';
import { fullRemedy, some, type Finding, type Outcome } from './findings.ts';
import { allows, anyVersion, composerRange, overlap, type Range } from './ranges.ts';

/** Composer's own versions are left out, because it runs on the user's machine. */
const PLATFORM = /^(php(-(64bit|ipv6|zts|debug))?|hhvm|(ext|lib)-[^/]+)$/;

/** What a package says about a platform package. */
interface Link {
  readonly name: string;
  readonly range: Range;
  readonly by: string;
}

/**
 * Judges the project's platform packages, and those of the packages in its lock file.
 *
 * @param root - `composer.json`, which may be absent.
 * @param lock - `composer.lock`, or the `installed.json` of the folder `vendor`.
 * @param withDev - Whether `require-dev` counts.
 * @throws ToolError
 */
export function checkComposer(
  root: Value,
  lock: Value | undefined,
  withDev: boolean,
  builtIn: BuiltIn,
): Outcome {
  const locked = lock === undefined ? [] : packagesOf(lock, withDev);
  const linksOf = (...keys: string[]): Link[] =>
    [root, ...locked].flatMap((each) =>
      keys.flatMap((key) => platformLinks(each, key, each === root)),
    );
  const required = [
    ...linksOf('require'),
    ...(withDev ? platformLinks(root, 'require-dev', true) : []),
  ];
  const [provided, conflicting] = [linksOf('provide', 'replace'), linksOf('conflict')];
  const pretended = new Map(
    root
      .at('config', 'platform')
      .entries()
      .map(([name, value]) => [name.toLowerCase(), value]),
  );
  const unchecked = unlocked(root, locked, withDev);

  const findingOf = (name: string): Finding => {
    const demands = required.filter((each) => each.name === name);
    const version = builtIn.libraries.get(name);
    const unmet = demands.filter(({ range }) => version === undefined || !allows(range, version));
    if (unmet.length === 0) return { status: 'built in', name, version };
    const polyfill = provided.findLast(
      (each) => each.name === name && unmet.every(({ range }) => overlap([range, each.range])),
    );
    if (polyfill !== undefined && !name.startsWith('php')) {
      // Projects write this to get past Composer, as they do with `config.platform`.
      const isClaim = polyfill.by === root.file;
      const detail = isClaim
        ? `it is not built in, and ${root.file} only claims to provide it; test the application without it`
        : `it is not built in, and ${polyfill.by} stands in for it`;
      return { status: isClaim ? 'unknown' : 'optional', name, detail };
    }
    if (version !== undefined) {
      const needs = some(unmet.map(({ by, range }) => `${by} needs ${range.text}`));
      const remedy = unmet.some(({ by }) => by === root.file)
        ? 'allow this version if the code runs on it, or use a release that does'
        : 'run "composer update" for releases that allow this version';
      return { status: 'conflict', name, version, detail: `${needs}; ${remedy}` };
    }
    const users = some(demands.map(({ by }) => by));
    const possible = name.replace('ext-', 'symfony/polyfill-');
    if (possible !== name && unchecked.includes(possible))
      return {
        status: 'unknown',
        name,
        detail: `it is not built in, but ${possible} may stand in for it`,
      };
    // Composer has names for the libraries of libraries, such as lib-curl-zlib, which the list lacks.
    const [, parent] = /^lib-([^-]+)/.exec(name) ?? [];
    if (
      parent !== undefined &&
      ['ext', 'lib'].some((kind) => builtIn.libraries.has(`${kind}-${parent}`))
    )
      return {
        status: 'unknown',
        name,
        detail: `the package does not list it (for ${users}); look at phpinfo()`,
      };
    const hidden =
      typeof pretended.get(name)?.raw === 'string' ? ', whatever config.platform says' : '';
    const remedy =
      fullRemedy(name, builtIn) ??
      fullRemedy(
        `ext-${parent?.replace('icu', 'intl').replace(/^lib(sodium|xsl)t?$/, '$1')}`,
        builtIn,
      ) ??
      `if the application runs without it, give Composer --ignore-platform-req=${name}`;
    return {
      status: 'missing',
      name,
      detail: `it is not built in${hidden} (for ${users}); ${remedy}`,
    };
  };

  const findings = [...new Set(required.map(({ name }) => name))].map(findingOf);
  for (const { name, range, by } of conflicting) {
    const version = builtIn.libraries.get(name);
    if (version !== undefined && allows(range, version))
      findings.push({
        status: 'conflict',
        name,
        version,
        detail: `${by} conflicts with ${range.text}; use another release of it`,
      });
  }
  if (!root.exists) {
    const extensions = [...builtIn.libraries.keys()].flatMap(
      (name) => /^ext-(.*)/.exec(name)?.[1] ?? [],
    );
    const detail = `the project has none; compare its documented requirements with the built-in extensions: ${extensions.join(', ')}`;
    findings.push({ status: 'unknown', name: 'composer.json', detail });
  } else if (findings.length + unchecked.length + locked.length === 0) {
    const detail = 'it requires nothing; add the extensions that the code uses to "require"';
    findings.push({ status: 'unknown', name: root.file, detail });
  }
  const php = pretended.get('php');
  if (
    unchecked.length > 0 &&
    php?.parsed((text) => allows(composerRange(`<${text}`), builtIn.version))
  ) {
    const detail = `Composer will choose packages for PHP ${php.text()}; set it to ${builtIn.version}`;
    findings.push({ status: 'unknown', name: 'config.platform.php', detail });
  }
  return { findings, unchecked };
}

function packagesOf(lock: Value, withDev: boolean): Value[] {
  // The `installed.json` of Composer 1 is only a list, which does not say what is for development.
  if (Array.isArray(lock.raw)) return lock.list();
  const packages = lock.at('packages').list();
  if (withDev) return [...packages, ...lock.at('packages-dev').list()];
  const ofDev = lock.at('dev-package-names').texts();
  return packages.filter((each) => !ofDev.includes(each.at('name').text()));
}

function platformLinks(description: Value, key: string, isRoot: boolean): Link[] {
  const by = isRoot ? description.file : description.at('name').text();
  return description
    .at(key)
    .entries()
    .map(([name, value]) => ({ name: name.toLowerCase().replaceAll(' ', '-'), value }))
    .filter(({ name }) => PLATFORM.test(name))
    .map(({ name, value }) => ({
      name,
      by,
      range: value.raw === 'self.version' ? anyVersion : value.parsed(composerRange),
    }));
}

/** The packages that the project requires, and that the lock file lacks or has in another version. */
function unlocked(root: Value, locked: readonly Value[], withDev: boolean): string[] {
  const versions = new Map<string, string>();
  for (const each of [root, ...locked]) {
    for (const [name] of [...each.at('provide').entries(), ...each.at('replace').entries()])
      versions.set(name.toLowerCase(), '');
  }
  for (const each of locked)
    versions.set(each.at('name').text().toLowerCase(), each.at('version').text());
  const isLocked = (name: string, constraint: string): boolean => {
    const version = versions.get(name)?.replace(/^v/, '');
    // Branches and their aliases have no order.
    if (version === undefined || !/^[\d.]+$/.test(version) || /dev|#| as |self/.test(constraint))
      return version !== undefined;
    return allows(composerRange(constraint), version);
  };
  return ['require', ...(withDev ? ['require-dev'] : [])]
    .flatMap((key) => root.at(key).entries())
    .filter(
      ([name, value]) =>
        name.includes('/') && !value.parsed((text) => isLocked(name.toLowerCase(), text)),
    )
    .map(([name]) => name.toLowerCase());
}
