/** The known word that is nearest to a misspelt one, and whether the mistake is evident. */
export function nearest(
  given: string,
  known: readonly string[],
): { word: string; isClose: boolean } {
  const plain = (text: string): string => text.toLowerCase().replaceAll(/[-_\s]/g, '');
  // Nothing that long is a key, and the comparison takes quadratic time.
  const letters = plain(given.slice(0, 100));
  const [{ word, edits } = { word: '', edits: Infinity }] = known
    .map((each) => ({ word: each, edits: distance(letters, plain(each)) }))
    .sort((a, b) => a.edits - b.edits);
  return { word, isClose: edits <= (letters.length > 5 ? 2 : 1) && edits < letters.length };
}

/** Returns `; did you mean "…"?` if one of the known words is close to a misspelt one, and otherwise `''`. */
export function suggestion(given: string, known: readonly string[]): string {
  const { word, isClose } = nearest(given, known);
  return isClose ? `; did you mean "${word}"?` : '';
}

/** The keys of Docker Compose that have a counterpart here. */
const counterparts = new Map(
  Object.entries({
    ...{ services: 'nodes', image: 'server', command: 'args', environment: 'env' },
    ...{ ports: 'publish', volumes: 'disk', depends_on: 'waitFor' },
  }),
);

/** As {@link suggestion}, for an unknown key of a cluster file. */
export function keyHint(key: string, known: readonly string[]): string {
  if (key === 'port' && known.includes('server'))
    return `; a server's port belongs in its "options"`;
  const counterpart = counterparts.get(key) ?? '';
  return suggestion(known.includes(counterpart) ? counterpart : key, known);
}

/** The edit distance, in which swapping two neighbors is one edit. */
function distance(a: string, b: string): number {
  const rows: number[][] = [];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Infinity;
  for (let i = 0; i <= a.length; i++) {
    const row = (rows[i] = [i]);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row[j] = Math.min(
        at(i - 1, j) + 1,
        at(i, j - 1) + 1,
        at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1),
        isSwap ? at(i - 2, j - 2) + 1 : Infinity,
      );
    }
  }
  return at(a.length, b.length);
}
