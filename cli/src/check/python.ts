/** Compares the libraries that a Python project needs with those that are built in. */
import { join, relative } from 'node:path';
import type { BuiltIn } from './built-in.ts';
import { fullRemedy, some, type Finding, type Outcome } from './findings.ts';
import { byName, codeOfWheels, type Code, type Release } from './library.ts';
import { isKnownPure } from './pure-libraries.ts';
import type { PythonProject } from './python-project.ts';
import { allows, anyVersion, overlap, pythonRange } from './ranges.ts';
import { parseRequirement, PYTHON, type Demand } from './requirement.ts';
import {
  accelerated,
  compiled,
  dependencies,
  dispensable,
  loaders,
  pydanticByCore,
  substitutes,
} from './well-known.ts';

/** A library that the project needs, directly or not. */
interface Needed {
  readonly name: string;
  readonly demands: Demand[];
  release?: Release | undefined;
}

/**
 * Follows a project's demands through the releases, and judges each library.
 *
 * @param releases - Those of a lock file, or those that are installed.
 * @param isInstalled - Whether they are all that there is.
 */
export function checkPython(
  project: PythonProject,
  releases: readonly Release[],
  builtIn: BuiltIn,
  isInstalled = false,
): Outcome {
  const all = collect(project, releases, builtIn, isInstalled);
  const judge = new Judge(all, builtIn, isInstalled);
  const findings = [...project.gaps];
  const unchecked: string[] = [];
  for (const needed of all.values()) {
    const finding = judge.findingOf(needed);
    if (finding !== undefined) findings.push(finding);
    // The dependencies of a library that never loads do not matter.
    const isOpen =
      finding === undefined || (finding.status === 'optional' && !compiled.has(needed.name));
    if (!isOpen || isInstalled || needed.release !== undefined || needed.name === PYTHON) continue;
    if (!isKnownPure(needed.name, needed.demands)) unchecked.push(needed.name);
  }
  return { findings, unchecked };
}

function collect(
  project: PythonProject,
  releases: readonly Release[],
  builtIn: BuiltIn,
  isInstalled: boolean,
): Map<string, Needed> {
  const [constraints, overrides, candidates] = [
    byName(project.constraints),
    byName(project.overrides),
    byName(releases),
  ];
  const direct = byName(project.demands);
  const limitsOf = (name: string): Demand[] =>
    overrides.get(name) ?? [...(direct.get(name) ?? []), ...(constraints.get(name) ?? [])];
  const begin = ({ name, range }: Demand): Needed => {
    // A lock file that is out of date says nothing about the release that would be installed.
    const current = (candidates.get(name) ?? []).filter(
      ({ version }) =>
        version === '' || limitsOf(name).every((limit) => allows(limit.range, version)),
    );
    return {
      name,
      demands: (overrides.get(name) ?? constraints.get(name) ?? []).map((each) => ({
        ...each,
        isLimit: true,
      })),
      release: current.findLast(({ version }) => allows(range, version)) ?? current.at(-1),
    };
  };
  const all = new Map<string, Needed>();
  const followed = new Set<string>();
  const queue = [...project.demands];
  for (const demand of queue) {
    const { name } = demand;
    if (project.excluded.has(name)) continue;
    const needed = all.get(name) ?? begin(demand);
    all.set(name, needed);
    needed.demands.push(overrides.has(name) ? { ...demand, range: anyVersion } : demand);
    const key = `${name}[${demand.extras.join()}]`;
    // The built-in release has its own dependencies.
    if (builtIn.libraries.has(name) || followed.has(key)) continue;
    followed.add(key);
    if (needed.release !== undefined) queue.push(...needed.release.needs(demand.extras));
    else if (!isInstalled) queue.push(...wellKnownNeeds(demand, limitsOf(name), project));
  }
  return all;
}

function wellKnownNeeds(
  demand: Demand,
  limits: readonly Demand[],
  project: PythonProject,
): Demand[] {
  const ranges = [demand, ...limits].map(({ range }) => range);
  return dependencies.flatMap(([text, needs]) => {
    const library = text.startsWith(demand.name) ? parseRequirement(text, project) : undefined;
    const applies =
      library?.name === demand.name &&
      library.extras.every((extra) => demand.extras.includes(extra)) &&
      overlap([library.range, ...ranges]);
    const by = text.replace(/>.*/, '');
    return (applies ? needs : [])
      .flatMap((each) => parseRequirement(each, project) ?? [])
      .map((each) => ({ ...each, by, isIndirect: true }));
  });
}

const baseOf = (library: string): string => library.replace(/\[.*/, '');

class Judge {
  readonly #all: ReadonlyMap<string, Needed>;
  readonly #builtIn: BuiltIn;
  readonly #isInstalled: boolean;
  readonly #withConstraints: string;
  #ofExtras: Demand[] | undefined;

  constructor(all: ReadonlyMap<string, Needed>, builtIn: BuiltIn, isInstalled: boolean) {
    this.#all = all;
    this.#builtIn = builtIn;
    this.#isInstalled = isInstalled;
    const path = join(builtIn.directory, 'constraints.txt');
    const near = relative('.', path);
    this.#withConstraints = `install with "-c ${near.length < path.length ? near : path}"`;
  }

  /** A library of pure Python has none, and neither has one of which nothing is known. */
  findingOf(needed: Needed): Finding | undefined {
    const { name } = needed;
    if (name === PYTHON) return this.#ofPython(needed);
    const version = this.#builtIn.libraries.get(name);
    if (version !== undefined) return this.#ofBuiltIn(needed, version);
    const part = this.#builtIn.supported.get(name);
    if (part !== undefined) {
      const advice =
        name === 'psycopg-c' && !this.#isInstalled
          ? '; write psycopg[binary], which uv need not compile'
          : '';
      return { status: 'built in', name, detail: `it works with the built-in ${part}${advice}` };
    }
    if (this.#isInstalled && needed.release === undefined) return this.#ofAbsent(needed);
    const code = this.#codeOf(needed);
    if (code === 'optional')
      return { status: 'optional', name, detail: 'it works without its compiled code' };
    if (code === 'compiled' || code === 'refused') return this.#ofCompiled(needed);
    if (code === 'pure' || needed.release === undefined) return undefined;
    const detail = this.#isInstalled
      ? 'it was built for another machine, so it may have programs that cannot run'
      : 'it has no wheel, so it may be compiled; check the directory that uv installs it into';
    return { status: 'unknown', name, detail };
  }

  #codeOf({ name, release, demands }: Needed): Code {
    const located = demands.map(({ location = '' }) => location.replace(/[?#].*/, ''));
    const code = release?.code ?? codeOfWheels(located);
    if (code === 'refused') return code;
    if (loaders.has(name)) return 'compiled';
    if (accelerated.has(name) && code !== 'pure') return 'optional';
    const isOpen = code === 'unknown' || (code === 'optional' && release?.modules?.length);
    return compiled.has(name) && isOpen ? 'compiled' : code;
  }

  #ofPython({ name, demands }: Needed): Finding | undefined {
    const { version } = this.#builtIn;
    const unmet = unmetOf(demands, version);
    if (unmet.length === 0) return undefined;
    const detail = `${needsOf(name, unmet)}; allow this version if the code runs on it, or use a release that does`;
    return { status: 'conflict', name, version, detail };
  }

  #ofBuiltIn(needed: Needed, version: string): Finding {
    const { name, demands, release } = needed;
    const advice =
      name === 'psycopg2' && !this.#isInstalled
        ? 'write psycopg2-binary, which uv need not compile'
        : undefined;
    const finding = (status: Finding['status'], detail?: string): Finding => ({
      status,
      name,
      version,
      detail: detail && advice ? `${detail}; ${advice}` : (detail ?? advice),
    });
    const wider = this.#builtIn.wider.get(name);
    const constraint = pythonRange(wider ?? `==${version}`);
    const isOther =
      release !== undefined && release.version !== '' && !allows(constraint, release.version);
    if (name === 'pydantic-core' && demands.some(({ by }) => by === 'pydantic')) {
      const mismatch = this.#pydanticMismatch(needed, version, isOther);
      if (mismatch !== undefined) return finding(...mismatch);
    }
    const unmet = unmetOf(demands, version);
    // A project's own pin is harmless if the constraints allow it.
    const conflicts = unmet.filter(
      ({ isIndirect, range }) => isIndirect === true || !overlap([range, constraint]),
    );
    if (conflicts.length > 0) {
      const remedy = conflicts.some(({ isIndirect }) => !isIndirect)
        ? `allow the built-in version, and ${this.#withConstraints}`
        : wider === undefined
          ? this.#withConstraints
          : 'use an older release of that library';
      return finding('conflict', `${needsOf(name, conflicts)}; ${remedy}`);
    }
    if (unmet.length > 0)
      return finding('replaced', `${needsOf(name, unmet)}, and gets this version`);
    // A wheel of the built-in release has that version in its name. Anything else may be a fork.
    const located = demands.find(({ location }) => location?.includes(`-${version}`) === false);
    if (located !== undefined)
      return finding(
        'conflict',
        `${located.by} takes it from a URL or path, but the built-in one is always used; name only the library`,
      );
    if (!isOther) return finding('built in');
    const open = [
      ...demands.filter(
        ({ by, isIndirect }) =>
          isIndirect && this.#all.get(baseOf(by))?.release?.hasRanges !== true,
      ),
      ...unmetOf(
        this.#demandsOfExtras().filter((each) => each.name === name),
        version,
      ),
    ];
    const replaced = `it is used in place of the ${this.#isInstalled ? 'installed' : 'locked'} ${release.version}`;
    if (open.length === 0)
      return finding('replaced', `${replaced}; ${this.#withConstraints} to get the same`);
    return finding(
      'unknown',
      `${replaced}, which ${some(open.map(({ by }) => by))} may need; ${this.#withConstraints}`,
    );
  }

  /** The demands of the extras that seem to be installed, because all their libraries are. */
  #demandsOfExtras(): Demand[] {
    return (this.#ofExtras ??= [...this.#all.values()].flatMap(({ release }) =>
      (release?.extras ?? []).flatMap((extra) => {
        const needs = release?.needs([extra]).filter(({ by }) => by !== release.name) ?? [];
        return needs.every(({ name }) => this.#all.get(name)?.release !== undefined) ? needs : [];
      }),
    ));
  }

  /** pydantic works with one release of its core. Neither `uv.lock` nor a requirement for pydantic says which. */
  #pydanticMismatch(
    core: Needed,
    version: string,
    isOther: boolean,
  ): [Finding['status'], string] | undefined {
    const { demands = [], release } = this.#all.get('pydantic') ?? {};
    const fitting = pydanticByCore.get(version);
    const unmet = demands.filter(
      ({ range }) => fitting?.some((each) => allows(range, each)) === false,
    );
    const wanted = `pydantic ${fitting?.at(-1)}`;
    if (unmet.length > 0) {
      const remedy = unmet.every(({ isIndirect }) => isIndirect) ? '' : 'allow that version, and ';
      return [
        'conflict',
        `it fits only ${wanted}, but ${needsOf('pydantic', unmet)}; ${remedy}${this.#withConstraints}`,
      ];
    }
    const remedy = `${this.#withConstraints}, which picks the pydantic that fits`;
    if (release !== undefined)
      return isOther && !release.hasRanges
        ? ['conflict', `pydantic ${release.version} needs ${core.release?.version}; ${remedy}`]
        : undefined;
    const isPinned = unmetOf(core.demands, version).length > 0;
    return isPinned ? undefined : [fitting ? 'built in' : 'unknown', remedy];
  }

  /** The user may have left it out on purpose. */
  #ofAbsent(needed: Needed): Finding {
    const { name, demands } = needed;
    if (this.#builtIn.inFull.includes(name)) return this.#ofCompiled(needed);
    return {
      status: 'unknown',
      name,
      detail: `it is not installed (for ${some(demands.map(({ by }) => by))})`,
    };
  }

  #ofCompiled({ name, demands, release }: Needed): Finding {
    const other = fullRemedy(name, this.#builtIn) ?? this.#substituteOf(name);
    const users = demands.filter(({ isLimit }) => !isLimit);
    const libraries = users.filter(({ isIndirect }) => isIndirect).map(({ by }) => by);
    if (release?.code === 'refused') {
      const remedy =
        other ?? 'if its compiled code is optional, install it into a directory, and give that';
      return {
        status: 'missing',
        name,
        detail: `its wheel is binary, so Python will not start; ${remedy}`,
      };
    }
    const fallback = this.#fallbackOf(name, libraries);
    if (fallback !== undefined) {
      const isDirect =
        !this.#isInstalled && users.length > libraries.length && !name.startsWith('psycopg');
      if (!isDirect) return { status: 'optional', name, detail: fallback };
      const detail = `${fallback}, but your own code cannot import it${other ? `; if it does, ${other}` : ''}`;
      return { status: 'unknown', name, detail };
    }
    const modules = release?.modules ?? [];
    const cause = loaders.has(name)
      ? `it loads ${loaders.get(name)}, which it cannot find here`
      : modules.length > 0
        ? `${some(modules, 2)} will not load, being compiled for another machine`
        : 'it is compiled, and not built in';
    const by = this.#isInstalled ? libraries : users.map((each) => each.by);
    const remedy = other ?? 'do without it, or link it into the interpreter with a recipe';
    return {
      status: 'missing',
      name,
      detail: `${cause}${by.length > 0 ? ` (for ${some(by)})` : ''}; ${remedy}`,
    };
  }

  #substituteOf(name: string): string | undefined {
    const [substitute, step] = substitutes.get(name) ?? [];
    if (substitute === undefined) return undefined;
    const { inFull, package: plain } = this.#builtIn;
    const where = inFull.includes(substitute) ? ` with ${plain}-full` : '';
    return `use ${substitute}${where} in its place${step ? `, and ${step}` : ''}`;
  }

  /** Says why the libraries that use a compiled one work without it, if they do. */
  #fallbackOf(name: string, users: readonly string[]): string | undefined {
    if (/^psycopg(-binary|-c)?$/.test(name)) {
      const isForDjango = this.#all.has('django') && users.every((each) => /^psycopg\b/.test(each));
      return isForDjango
        ? 'it will not load, and Django then uses the built-in psycopg2, without a pool'
        : undefined;
    }
    const tolerant = dispensable.get(name) ?? [];
    const user = tolerant.map(baseOf).find((each) => this.#all.has(each));
    if (user === undefined || !users.every((each) => tolerant.includes(each))) return undefined;
    return `it will not load, and ${user} works without it${name === 'greenlet' ? ' except for asyncio' : ''}`;
  }
}

function unmetOf(demands: readonly Demand[], version: string): Demand[] {
  return demands.filter(({ range }) => !allows(range, version));
}

function needsOf(name: string, demands: readonly Demand[]): string {
  return some(demands.map(({ by, range }) => `${by} needs ${name} ${range.text}`));
}
