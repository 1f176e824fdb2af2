/** The key `exclude` of a cluster file. */

/** macOS may store an accent apart from its letter, which no editor does. */
const normalized = (path: string): string => path.replaceAll('\\', '/').normalize();
const asDirectory = (path: string): string => normalized(path).replace(/\/?$/, '/');
const escaped = (text: string): string => text.replaceAll(/[.+?^${}()|[\]]/g, String.raw`\$&`);

/**
 * As in `.gitignore`, a pattern with a slash before its end is a path, and any other is a name at any depth. `*`
 * stands for any part of a name, and `**` before a slash for any number of directories.
 */
export class Exclusions {
  readonly #patterns: readonly string[];
  readonly #beside: (path: string) => string;
  readonly #matched = new Set<number>();

  /** @param beside - Returns the location of a path from the cluster file. */
  constructor(patterns: readonly string[], beside: (path: string) => string) {
    this.#patterns = patterns.map((pattern) => pattern.replaceAll('\\', '/').replace(/\/+$/, ''));
    this.#beside = beside;
  }

  /** Returns the test of whether a location below a copied directory is excluded. */
  below(directory: string): (location: string) => boolean {
    const anchors = this.#anchorsOf(asDirectory(directory));
    const expressions = this.#patterns.map((pattern) => {
      if (!pattern.includes('/')) return new RegExp(`/${sourceOf(pattern)}$`);
      const path = pattern.replace(/^\//, '');
      const others = /^\.\.?\//.test(path) ? [] : anchors.map((anchor) => anchor + path);
      return new RegExp(`^(${[this.#beside(path), ...others].map(sourceOf).join('|')})$`, 's');
    });
    return (location) => {
      const path = normalized(location);
      const matching = expressions.flatMap((each, index) => (each.test(path) ? index : []));
      for (const index of matching) this.#matched.add(index);
      return matching.length > 0;
    };
  }

  /** The indices of the path patterns that no location has matched. */
  unmatched(): number[] {
    return this.#patterns.flatMap((pattern, index) =>
      pattern.includes('/') && !this.#matched.has(index) ? index : [],
    );
  }

  /**
   * A path from the cluster file needs `..` to reach a directory outside the file's folder. For such a directory,
   * paths also start at it, and at the project: the closest directory that contains both.
   */
  #anchorsOf(directory: string): string[] {
    const folder = asDirectory(this.#beside('.'));
    if (directory.startsWith(folder)) return [];
    let project = directory;
    while (!folder.startsWith(project)) project = project.replace(/[^/]*\/$/, '');
    return [directory, project];
  }
}

function sourceOf(pattern: string): string {
  return escaped(normalized(pattern)).replaceAll(/(\/\*\*)+(?=\/)|\*+/g, (stars) =>
    stars.startsWith('/') ? '(/.*)?' : '[^/]*',
  );
}
