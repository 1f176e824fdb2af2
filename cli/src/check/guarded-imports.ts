/** Recognizes an optional accelerator by how its package imports it. */

const indentOf = (line: string): number => line.length - line.trimStart().length;

/**
 * Whether the sources import a module, and only in `try` blocks that go on after an ImportError.
 *
 * @param module - Its full name. Imports are matched by the last part, because most are relative.
 */
export function isGuarded(module: string, sources: readonly string[]): boolean {
  const name = module.replace(/.*\./, '');
  const statement = new RegExp(
    `^(from\\s+[\\w.]*\\b${name}\\s+import\\b|(from\\s+\\S+\\s+)?import\\s[^#]*\\b${name}\\b)`,
  );
  const results = sources
    .filter((source) => source.includes(name))
    .flatMap((source) => {
      const lines = source
        // Formatters put each name of a long import on its own line.
        .replaceAll(/\bimport \([^()]*\)/g, (names) => names.replaceAll(/#.*|\s+/g, ' '))
        .split(/\r?\n/)
        .filter((line) => !/^\s*(#|$)/.test(line));
      return lines.flatMap((line, index) =>
        statement.test(line.trimStart()) ? isCaught(lines, index) : [],
      );
    });
  return results.length > 0 && results.every(Boolean);
}

/** An import that never runs has no result. */
function isCaught(lines: readonly string[], index: number): boolean | [] {
  let indent = indentOf(lines[index] ?? '');
  for (let at = index; at >= 0 && indent > 0; at--) {
    const line = lines[at] ?? '';
    if (indentOf(line) >= indent) continue;
    indent = indentOf(line);
    if (/^\s*if (\w+\.)?TYPE_CHECKING\s*:/.test(line)) return [];
    if (/^\s*with .*suppress\(.*ImportError/.test(line)) return true;
    if (/^\s*try\s*:/.test(line) && goesOn(lines.slice(at + 1), indent)) return true;
  }
  return false;
}

/** Whether the `try` block that these lines begin with has a handler for ImportError that raises nothing. */
function goesOn(lines: readonly string[], indent: number): boolean {
  let isInHandler = false;
  for (const line of lines) {
    if (indentOf(line) <= indent) {
      if (isInHandler) return true;
      if (!/^\s*except\b/.test(line)) return false;
      // ModuleNotFoundError alone would not catch it.
      isInHandler = /^\s*except(\s*:|.*\b(ImportError|(Base)?Exception)\b)/.test(line);
    }
    if (isInHandler && /(^|:)\s*(raise\b|sys\.exit\()/.test(line)) return false;
  }
  return isInHandler;
}
