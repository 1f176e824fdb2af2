/** Finds the statements that begin and end transactions, for when no server can say. */

export type Boundary = 'begin' | 'commit' | 'rollback';

/** Comments, and then strings and quoted names. */
const OPAQUE = /(--.*|^[ \t]*#.*|\/\*[^]*?\*\/)|'[^']*'|"[^"]*"|`[^`]*`|(\$\w*\$)[^]*?\2/gm;

/** Returns an entry for each statement of a text. */
export function boundariesOf(sql: string): (Boundary | undefined)[] {
  const statements = sql
    .replaceAll(OPAQUE, (_, comment?: string) => (comment === undefined ? ' x ' : ' '))
    .split(';')
    .map((statement) => statement.trim())
    .filter((statement) => statement !== '');
  return statements.map((statement, index) => {
    if (/^(start\s+transaction\b|begin\b(?!\s+not\s+atomic))/i.test(statement)) return 'begin';
    const [, verb = ''] =
      /^(\w+)(\s+(work|transaction))?(\s+and\s+no\s+chain)?$/i.exec(statement) ?? [];
    if (/^(rollback|abort)$/i.test(verb)) return 'rollback';
    // A later END may be that of a routine's body.
    return (index === 0 ? /^(commit|end)$/i : /^commit$/i).test(verb) ? 'commit' : undefined;
  });
}
