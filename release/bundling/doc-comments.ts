/**
 * esbuild keeps the doc comments of class members unless it minifies. Minifying would also drop the
 * comments that a user's bundler needs, such as `webpackIgnore`.
 */
import { transformSync } from 'esbuild';

const DOC_COMMENT = /^ *\/\*\*((?!\*\/)[^])*\*\/$/gm;

const minified = (code: string): string => transformSync(code, { minifyWhitespace: true }).code;

/** Empties the lines of a bundle's doc comments, so its source map stays right. */
export function withoutDocComments(code: string): string {
  const result = code.replace(DOC_COMMENT, (comment) => comment.replace(/.+/g, ''));
  if (minified(result) !== minified(code))
    throw new Error('a line of a string or a license looks like a doc comment; write it otherwise');
  return result;
}
