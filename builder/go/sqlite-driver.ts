/** Turns the uses of C in mattn/go-sqlite3 into calls of sdk/go/sqlite and of SQLite in pure Go. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import type { Package } from './libraries.ts';
import { LIBRARY } from './sqlite-library.ts';

/** The texts of files, by their names. */
export type Sources = Map<string, string>;

export function sourcesIn(folder: string): Sources {
  const names = fs.readdirSync(folder).filter((name) => /^[^._].*\.(go|s)$/.test(name));
  return new Map(
    names.map((name) => [name, new TextDecoder().decode(fs.readFileSync(join(folder, name)))]),
  );
}

/** The macros whose absence would change results without an error, and the tags that define them. */
const REFUSED = {
  SQLITE_ENABLE_ICU: 'sqlite_icu',
  SQLITE_USER_AUTHENTICATION: 'sqlite_userauth',
  'SQLITE_DEFAULT_AUTOVACUUM=1': 'sqlite_vacuum_full',
  'SQLITE_DEFAULT_AUTOVACUUM=2': 'sqlite_vacuum_incr',
};

/** No line moves. */
function translated(text: string): string {
  for (const [macro, tag] of Object.entries(REFUSED)) {
    if (text.includes(`-D${macro}`))
      throw new ToolError(`--pure-sqlite does not support the tag ${tag}; build without it`);
  }
  const entries = [
    ...Array.from(text.matchAll(/^\/\/export (\w+)/gm), ([, it]) => `cExports["${it}"] = ${it}`),
    ...Array.from(
      text.matchAll(/^#cgo CFLAGS: -D(\w+)=(\w+)/gm),
      ([, name, value]) => `cMacros["${name}"] = "${value}"`,
    ),
  ];
  const code = text.replace(/^(import |\t)"C"/m, '').replace(/\bC\.(?=\w)/g, 'c_');
  return `${code}\nfunc init() { ${entries.join('; ')} }\n`;
}

/** The library's types for pointers, which are all numbers. */
const POINTER = /^(uintptr|Tva_list|Tsqlite3_(callback|filename))$/;

const qualified = (type: string): string => type.replace(/^T/, 'lib.T');

/** The definition of one of SQLite's names. */
function binding(name: string, signatures: ReadonlyMap<string, string>): string | undefined {
  if (name.startsWith('SQLITE_')) return `const c_${name} = lib.${name}`;
  const [, list, result = ''] =
    /^(.*?)\)(?: \(\w+ (\w+)\))?/.exec(signatures.get(name) ?? '') ?? [];
  if (list === undefined) return undefined;
  const types = list.match(/\w+(?=,|$)/g) ?? [];
  const parameters = types.map(
    (type, i) => `a${i} ${POINTER.test(type) ? 'any' : qualified(type)}`,
  );
  const args = types.map((type, i) => (POINTER.test(type) ? `call.pin(a${i})` : `a${i}`));
  const returned = POINTER.test(result) ? 'unsafe.Pointer' : qualified(result);
  return `func c_${name}(${parameters.join()}) ${returned} {
    call := cEnter()
    defer call.leave()
    ${result && 'return'} ${returned}(lib.X${name}(call.thread, ${args.join()}))
  }`;
}

/**
 * The driver's new and changed files.
 *
 * @param additions - the folder sdk/go/sqlite
 * @param root - the GOROOT that has the library
 */
export function translateDriver(driver: Package, additions: string, root: string): Sources {
  const files: Sources = new Map();
  for (const [name, text] of sourcesIn(additions)) files.set(`backtab_${name}`, text);
  const defined = new Set(
    [...files.values()].join().match(/(?<=^(func|const) c_)\w+|(?<=^\tc_)\w+(?= )/gm),
  );
  for (const name of driver.CgoFiles ?? [])
    files.set(name, translated(fs.readFileSync(join(driver.Dir, name), 'utf8')));
  const library = [...sourcesIn(join(root, 'src', LIBRARY)).values()].join('\n');
  const signatures = new Map(
    Array.from(
      library.matchAll(/\nfunc X(\w+)\(tls \*libc\.TLS(.*)/g),
      ([, name = '', rest = '']) => [name, rest],
    ),
  );
  const lines = ['//go:build go1.22\n\npackage sqlite3', `import ("unsafe"; lib "${LIBRARY}")`];
  const code = [...files.values()].join().replace(/\/\/.*|\/\*[^]*?\*\//g, '');
  for (const name of new Set(code.match(/(?<=\bc_)\w+/g))) {
    const line = defined.has(name) ? '' : binding(name, signatures);
    if (line === undefined) {
      throw new ToolError(
        `--pure-sqlite lacks C.${name} of ${driver.ImportPath}; use a version from 1.14.0 to 1.14.52, or update backtab`,
      );
    }
    lines.push(line);
  }
  return files.set('backtab_api.go', lines.join('\n'));
}
