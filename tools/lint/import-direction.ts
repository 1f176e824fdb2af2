/** An oxlint plugin that holds the direction of imports between the parts of the repository. */
import { dirname, matchesGlob, relative, resolve } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

const root = resolve(import.meta.dirname, '../..');
const SEE = 'see "Imports" in docs/internals/structure.md';

/** What each part may import beside its own files. `exports` stands for the entry points of the shim. */
const allowed: Readonly<Record<string, readonly string[]>> = {
  builder: ['sdk', 'exports'],
  cli: ['builder', 'sdk', 'exports'],
  site: ['cli', 'builder', 'sdk', 'exports'],
  release: ['tests', 'ports', 'site', 'cli', 'builder', 'sdk', 'shim'],
};

/** The files that belong to another part than their top folder. The first match counts. */
const exceptions = Object.entries({
  // It lists the dependencies of all parts.
  'package.json': ['tools/package.json'],
  tools: ['tools/**', 'oxlint.config.ts'],
  tests: ['**/*.test.*', '**/testing.ts', '**/{tests,*testing}/**', 'bench/**'],
  // The release's scripts load these at build time, and no package contains them.
  release: ['ports/*/{package,prepare}.ts'],
});

const entryPoints = Object.values(manifest.exports).flatMap((entry) =>
  typeof entry === 'string'
    ? []
    : entry.types.replace(/^.*\/types\/(.*)\.d\.ts$/, 'shim/src/$1.ts'),
);

/** Its files are the private entries. */
const PRIVATE_FOLDER = 'shim/src/tool';

/** Matching globs is slow, and most files are imported many times. */
const parts = new Map<string, string>();

function partOf(path: string): string {
  const part =
    parts.get(path) ??
    exceptions.find(([, globs]) => globs.some((glob) => matchesGlob(path, glob)))?.[0] ??
    path.replace(/\/.*/, '');
  parts.set(path, part);
  return part;
}

/** Both paths are from the root. */
function problemOf(file: string, imported: string): string | undefined {
  const [from, to] = [partOf(file), partOf(imported)];
  if (from === to || ['package.json', 'node_modules'].includes(to)) return undefined;
  if (from === 'tools' || (from === 'tests' && to !== 'tools')) return undefined;
  const targets = allowed[from] ?? [];
  if (targets.includes(to)) return undefined;
  if (to === 'shim' && targets.includes('exports'))
    return entryPoints.includes(imported) || dirname(imported) === PRIVATE_FOLDER
      ? undefined
      : `Import one of the entry points in package.json, or a file in ${PRIVATE_FOLDER}`;
  if (to === 'shim' && from === 'ports') return 'Import backtab or backtab/server by name';
  return `The part ${from} must not import the part ${to}; move what both need into the lower one`;
}

/** A syntax node that may name a module. */
interface Import {
  readonly source?: { readonly value?: unknown } | null;
}

/** What the rule uses of oxlint's context. */
interface Context {
  readonly filename: string;
  report(finding: { node: Import; message: string }): void;
}

function create(context: Context): Record<string, (node: Import) => void> {
  const check = (node: Import): void => {
    const specifier = node.source?.value;
    if (typeof specifier !== 'string' || !specifier.startsWith('.')) return;
    const imported = resolve(dirname(context.filename), specifier);
    const problem = problemOf(relative(root, context.filename), relative(root, imported));
    if (problem !== undefined) context.report({ node, message: `${problem} (${SEE}).` });
  };
  return {
    ImportDeclaration: check,
    ImportExpression: check,
    TSImportType: check,
    ExportAllDeclaration: check,
    ExportNamedDeclaration: check,
  };
}

export default { meta: { name: 'backtab' }, rules: { 'import-direction': { create } } };
