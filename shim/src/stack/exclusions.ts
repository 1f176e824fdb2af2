/** The key `exclude` of a cluster file. */

/** macOS may store an accent apart from its letter, which no editor does. */
const normalized = (path: string): string => path.replaceAll('\\', '/').normalize();
const asDirectory = (path: string): string => normalized(path).replace(/\/?$/, '/');
const escaped = (text: string): string => text.replaceAll(/[.+?^${}()|[\]]/g, String.raw`\$&`);

/** How many paths a warning names. */
const NAMED_PATHS = 20;

/** A pattern, and what it has matched. */
interface Rule {
  readonly pattern: string;
  /** Whether it has matched as a name, at any depth, or as a path from the cluster file. */
  hasMatched: boolean;
  /** The locations that match only from another anchor. */
  readonly guesses: Set<string>;
  excludesGuesses: boolean;
}

/**
 * As in `.gitignore`, a pattern with a slash before its end is a path, and any other is a name at any depth. `*`
 * stands for any part of a name, and `**` before a slash for any number of directories.
 */
export class Exclusions {
  readonly #rules: readonly Rule[];
  readonly #beside: (path: string) => string;

  /** @param beside - Returns the location of a path from the cluster file. */
  constructor(patterns: readonly string[], beside: (path: string) => string) {
    this.#rules = patterns.map((written) => ({
      pattern: written.replaceAll('\\', '/').replace(/\/+$/, ''),
      hasMatched: false,
      guesses: new Set(),
      excludesGuesses: true,
    }));
    this.#beside = beside;
  }

  /** Returns the test of whether a location below a copied directory is excluded. */
  below(directory: string): (location: string) => boolean {
    const anchors = this.#anchorsOf(asDirectory(directory));
    const tests = this.#rules.map((rule) => this.#testOf(rule, anchors));
    return (location) => {
      const path = normalized(location);
      // Every rule has to record its match.
      return tests.map((test) => test(path)).includes(true);
    };
  }

  /**
   * Limits the patterns that have matched from the cluster file to that meaning, because a project may need what
   * else they match. Returns whether the directories have to be listed again.
   */
  dropNeedlessGuesses(): boolean {
    for (const rule of this.#rules) rule.excludesGuesses = !rule.hasMatched;
    return this.#rules.some(({ hasMatched, guesses }) => hasMatched && guesses.size > 0);
  }

  /** A warning for each pattern that can be read in two ways, with its index. */
  ambiguities(): (readonly [number, string])[] {
    return this.#rules.flatMap(({ pattern, guesses, excludesGuesses }, index) => {
      if (guesses.size === 0) return [];
      const more = guesses.size > NAMED_PATHS ? ' and more' : '';
      const paths = [...guesses].slice(0, NAMED_PATHS).join(', ') + more;
      const effect = excludesGuesses
        ? `matches nothing from the cluster file, so it leaves out ${paths}`
        : `matches from the cluster file, so it does not leave out ${paths}`;
      const remedy = 'write the path that you mean with a leading "./" or "../"';
      return [[index, `${JSON.stringify(pattern)} ${effect}; ${remedy}`] as const];
    });
  }

  /** The indices of the path patterns that no location has matched. */
  unmatched(): number[] {
    return this.#rules.flatMap(({ pattern, hasMatched, guesses }, index) =>
      pattern.includes('/') && !hasMatched && guesses.size === 0 ? index : [],
    );
  }

  #testOf(rule: Rule, anchors: readonly string[]): (path: string) => boolean {
    const relative = rule.pattern.replace(/^\//, '');
    const isPath = rule.pattern.includes('/');
    const others = isPath && !/^\.\.?\//.test(relative) ? anchors.map((at) => at + relative) : [];
    const certain = isPath
      ? anyOf([this.#beside(relative), ...(relative.startsWith('**/') ? others : [])])
      : new RegExp(`/${sourceOf(relative)}$`);
    const guessed = anyOf(others);
    return (path) => {
      if (certain.test(path)) return (rule.hasMatched = true);
      if (!guessed.test(path)) return false;
      rule.guesses.add(path);
      return rule.excludesGuesses;
    };
  }

  /**
   * A path from the cluster file needs `..` to reach a directory outside the file's folder. For such a directory,
   * a path may be meant from it, or from the project: the closest directory that contains both.
   */
  #anchorsOf(directory: string): string[] {
    const folder = asDirectory(this.#beside('.'));
    if (directory.startsWith(folder)) return [];
    let project = directory;
    while (!folder.startsWith(project)) project = project.replace(/[^/]*\/$/, '');
    return [directory, project];
  }
}

function anyOf(patterns: readonly string[]): RegExp {
  return new RegExp(`^(${patterns.map(sourceOf).join('|')})$`, 's');
}

function sourceOf(pattern: string): string {
  return escaped(normalized(pattern)).replaceAll(/(\/\*\*)+(?=\/)|\*+/g, (stars) =>
    stars.startsWith('/') ? '(/.*)?' : '[^/]*',
  );
}
