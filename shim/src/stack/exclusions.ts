/** The key `exclude` of a cluster file. */

const withSlashes = (path: string): string => path.replaceAll('\\', '/');

/**
 * Returns whether a location is excluded. As in `.gitignore`, a pattern with a slash before its end is a path,
 * and any other is a name at any depth. `*` stands for any part of a name, and `**` between slashes for any
 * number of directories.
 *
 * @param beside - Returns the location of a path from the cluster file.
 */
export function exclusionsOf(
  patterns: readonly string[],
  beside: (path: string) => string,
): (location: string) => boolean {
  const expressions = patterns.map((written) => {
    const pattern = withSlashes(written).replace(/\/+$/, '');
    const isPath = pattern.includes('/');
    const source = (isPath ? withSlashes(beside(pattern.replace(/^\//, ''))) : pattern)
      .replaceAll(/[.+?^${}()|[\]]/g, String.raw`\$&`)
      .replaceAll(/(\/\*\*)+(?=\/)|\*+/g, (stars) => (stars.startsWith('/') ? '(/.*)?' : '[^/]*'));
    return new RegExp(`${isPath ? '^' : '/'}${source}$`);
  });
  return (location) => expressions.some((expression) => expression.test(withSlashes(location)));
}
