/** Reads SQL as PostgreSQL's lexer does, as far as comments, quotes and the ends of statements go. */

const LETTER = String.raw`a-z_\u0080-\uffff`;

const TOKEN = new RegExp(
  [
    String.raw`--[^\r\n]*|/\*|\s+`,
    String.raw`e'[^'\\]*(?:(?:\\[^]|'')[^'\\]*)*'|'[^']*'`,
    String.raw`u&(?:"[^"]*")+(?:\s*uescape\s*'.')?|(?:"[^"]*")+`,
    String.raw`(\$(?:[${LETTER}][\d${LETTER}]*)?\$)[^]*?\1`,
    String.raw`[${LETTER}][${LETTER}\d$]*|[^]`,
  ].join('|'),
  'iy',
);

/** Comments nest. */
function endOfComment(text: string, from: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = from;
  for (let depth = 1, mark; (mark = marks.exec(text)) !== null;)
    if ((depth += mark[0] === '/*' ? 1 : -1) === 0) return marks.lastIndex;
  return text.length;
}

/** Yields each word, quoted text and other character, and a space in place of each comment. */
export function* tokensOf(text: string): Generator<string> {
  for (let at = 0; at < text.length;) {
    TOKEN.lastIndex = at;
    const [token = ''] = TOKEN.exec(text) ?? [];
    at = token === '/*' ? endOfComment(text, at + 2) : at + token.length;
    yield token === '/*' || token.startsWith('--') ? ' ' : token;
  }
}

/** The statements of a text, without comments. A rule's actions and a routine's body belong to their statement. */
export function statementsOf(text: string): string[] {
  const statements: string[] = [];
  let [statement, previous, parentheses, blocks] = ['', '', 0, 0];
  for (const token of tokensOf(text)) {
    const word = token.toLowerCase();
    if (word === '(' || word === ')') parentheses += word === '(' ? 1 : -1;
    else if (blocks > 0 ? word === 'case' : word === 'atomic' && previous === 'begin') blocks++;
    else if (blocks > 0 && word === 'end') blocks--;
    if (word.trim() !== '') previous = word;
    if (word === ';' && parentheses === 0 && blocks === 0) {
      statements.push(statement);
      statement = '';
    } else statement += token;
  }
  return [...statements, statement].map((each) => each.trim()).filter(Boolean);
}
