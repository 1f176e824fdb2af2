/**
 * Minifies a bundle, but keeps the names of its functions, classes and methods, so that stack traces need no
 * source map. esbuild cannot do that: its `keepNames` only sets the property `name`, which Firefox's stack
 * traces ignore, and it renames private methods. So do newer versions of oxc-minify than the pinned one.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { minifySync } from 'oxc-minify';
import { SourceMapConsumer, SourceMapGenerator, type RawSourceMap } from 'source-map';

const LETTERS = 'etnrisoalcudfhpmgbvywxkjqzETNRISOALCUDFHPMGBVYWXKJQZ';

/** The place before a class at the top level, as esbuild prints it. */
const CLASS = /^(?=var [\w$]+ = class\b)/m;

/** The declaration of a private field that does not begin as a function. */
const FIELD = /^ +(?:static )?(#[\w$]+)(?:;| = (?!\(|async\b|function\b))/gm;

/** A private name in a member access, a declaration or an `in` expression. */
const PRIVATE_NAME = /(?<=\.|^ +(?:(?:static|async|get|set) |\*)*)#[\w$]+|#[\w$]+(?= in )/gm;

/** oxc keeps all private names. The new ones are padded, so that the source map stays right. */
export function withShortFields(bundle: string): string {
  const rename = (code: string): string => {
    const taken = new Set(code.match(PRIVATE_NAME));
    const free = Array.from(LETTERS, (letter) => `#${letter}`).filter((name) => !taken.has(name));
    const fields = new Set(Array.from(code.matchAll(FIELD), ([, name]) => name));
    const names = new Map(Array.from(fields, (name, index) => [name, free[index]]));
    return code.replace(PRIVATE_NAME, (name) => names.get(name)?.padEnd(name.length) ?? name);
  };
  return bundle.split(CLASS).map(rename).join('');
}

/** Rewrites an ES module that esbuild has printed without minifying, and its source map. */
export async function minifyKeepingNames(path: string): Promise<void> {
  const file = basename(path);
  const keepNames = { function: true, class: true };
  const { code, map, errors } = minifySync(file, withShortFields(readFileSync(path, 'utf8')), {
    module: true,
    sourcemap: true,
    compress: { keepNames },
    mangle: { keepNames },
  });
  if (errors[0]) throw new Error(`${path} cannot be minified: ${errors[0].message}`);
  writeFileSync(path, `${code}\n//# sourceMappingURL=${file}.map\n`);
  const composed = await compose(JSON.stringify(map), readFileSync(`${path}.map`, 'utf8'));
  writeFileSync(`${path}.map`, composed);
}

/** The source map of two steps, from the JSON of theirs. */
async function compose(second: string, first: string): Promise<string> {
  // cast: a source map.
  const parse = (json: string) => JSON.parse(json) as RawSourceMap;
  const ofBundle = parse(first);
  const originals = await new SourceMapConsumer(ofBundle);
  const minified = await new SourceMapConsumer(parse(second));
  const composed = new SourceMapGenerator();
  minified.eachMapping((each) => {
    const place = { line: each.originalLine, column: each.originalColumn };
    const { source, line, column } = originals.originalPositionFor(place);
    // esbuild's own helpers have none.
    if (!source || line === null || column === null) return;
    const generated = { line: each.generatedLine, column: each.generatedColumn };
    composed.addMapping({ generated, source, original: { line, column }, name: each.name });
  });
  // They hold memory of WebAssembly.
  originals.destroy();
  minified.destroy();
  for (const [index, source] of ofBundle.sources.entries())
    composed.setSourceContent(source, ofBundle.sourcesContent?.[index] ?? '');
  return composed.toString();
}
