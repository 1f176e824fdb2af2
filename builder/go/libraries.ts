/** Finds the packages of a build that have C or assembly, and their fallbacks in pure Go. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { digest } from '../digest.ts';
import { ToolError } from '../errors.ts';

/** A go command with all that decides which files it selects. */
export interface Build {
  readonly program: string;
  readonly flags: readonly string[];
  readonly variables: Record<string, string>;
}

const lists = [
  'GoFiles',
  'CgoFiles',
  'SFiles',
  'IgnoredGoFiles',
  'IgnoredOtherFiles',
  'Imports',
  'TestImports',
  'XTestImports',
] as const;

/** What `go list` reports. */
export interface Package extends Partial<Record<(typeof lists)[number], string[]>> {
  ImportPath: string;
  Dir: string;
  Standard?: true;
  DepOnly?: true;
  Module?: { Path: string; Version?: string; Dir?: string; GoMod?: string };
}

/** sdk/go/bin/toolexec has a substitute for these. */
const SUBSTITUTED = /\/(unix\/asm_linux|cpu\/cpu)_riscv64\.s$/;

/** The error message of a fallback that only fails. */
const STUB =
  /^(?!\s*\/\/).*".*(CGO_ENABLED|(requires?|needs?|without) cgo|cgo (is )?(required|disabled|not enabled))/im;

const REMEDY = 'use a library in pure Go, or a build tag that leaves this one out';

/** mattn/go-sqlite3, or a fork of it. */
export const isSqliteDriver = ({ ImportPath, CgoFiles = [] }: Package): boolean =>
  /\/go-sqlite3(\/v\d+)?$/.test(ImportPath) && CgoFiles.includes('sqlite3.go');

/** Errors are left for the build to report. */
function list({ program, flags, variables }: Build, args: readonly string[], more = {}): string {
  // A listing is short, and would spend much of its time collecting garbage.
  const options = {
    env: { GOGC: '400', ...process.env, ...variables, ...more },
    maxBuffer: Infinity,
  };
  return String(spawnSync(program, ['list', '-e', ...flags, ...args], options).stdout);
}

export function packagesOf(build: Build, args: readonly string[], more = {}): Package[] {
  const text = list(
    build,
    [`-json=ImportPath,Dir,Standard,DepOnly,Module,${lists.join()}`, ...args],
    more,
  );
  // cast: `go help list` documents the fields.
  const all = JSON.parse(`[${text.replaceAll('}\n{', '},{')}]`) as Package[];
  return all.filter(({ Standard, ImportPath }) => !Standard && !ImportPath.includes(' '));
}

const without = (all: string[] = [], others: string[] = []): string[] =>
  all.filter((each) => !others.includes(each));

/** A file that only the user's overlay has counts as empty. */
const has = ({ Dir }: Package, files: string[] = [], pattern: RegExp): boolean =>
  files.some(
    (name) => existsSync(join(Dir, name)) && pattern.test(readFileSync(join(Dir, name), 'latin1')),
  );

/** Whether a listing with cgo could have more files. Patterns and lists of files omit empty packages. */
const mayLackCgo = (packages: readonly Package[], targets: readonly string[]): boolean =>
  targets.some((target) => /\.\.\.|\.go$|^(all|tool|work)$/.test(target)) ||
  packages.some((it) => !it.GoFiles || has(it, it.IgnoredGoFiles, /\bcgo\b|["`]C["`]/));

/** A program may never use the missing part, so only an empty package stops the build. */
function checkCgo(withCgo: Package, packages: ReadonlyMap<string, Package>): void {
  const { ImportPath, CgoFiles, GoFiles, DepOnly } = withCgo;
  const pure = packages.get(ImportPath);
  // A project may leave the driver out without cgo, and may then take another.
  if (isSqliteDriver(withCgo) && (pure || !packages.has('modernc.org/sqlite/lib'))) {
    console.error(
      `backtab: warning: ${ImportPath} needs cgo, so it does not work in this build; use --pure-sqlite to build it on SQLite in pure Go`,
    );
    return;
  }
  if (!CgoFiles || (!pure && DepOnly)) return;
  const fallback = without(pure?.GoFiles, GoFiles);
  if (fallback.length > 0 && !has(withCgo, fallback, STUB)) return;
  const name = ImportPath.replace('command-line-arguments', CgoFiles.join(', '));
  if (pure && !pure.GoFiles)
    throw new ToolError(`${name} needs cgo, which Go lacks for WebAssembly; ${REMEDY}`);
  console.error(
    `backtab: warning: ${name} is built without the part that needs cgo, which Go lacks for WebAssembly; ${REMEDY}`,
  );
}

/**
 * Reports what cannot work, and plans to compile each package that has assembly for RISC-V from the files
 * that it has for WebAssembly. An overlay could not do that in the module cache.
 *
 * @param targets - the arguments of `go list` that name the packages
 * @returns more flags of the build, and the lines for sdk/go/bin/toolexec
 */
export function adaptLibraries(
  build: Build,
  targets: readonly string[],
): { flags: string[]; lines: string[] } {
  const packages = new Map(
    packagesOf(build, ['-deps', ...targets]).map((it) => [it.ImportPath, it]),
  );
  if (mayLackCgo([...packages.values()], targets)) {
    for (const it of packagesOf(build, ['-deps', ...targets], { CGO_ENABLED: '1' }))
      checkCgo(it, packages);
  }
  const [flags, lines]: [string[], string[]] = [[], []];
  for (const [path, it] of packages) {
    const assembly = it.SFiles?.filter((name) => !SUBSTITUTED.test(`${path}/${name}`));
    const [portable = it] = has(it, assembly, /\bTEXT\b/)
      ? packagesOf(build, [path], { GOARCH: 'wasm' })
      : [];
    if (portable.IgnoredOtherFiles?.some((name) => name.endsWith('.s')) && !portable.GoFiles)
      throw new ToolError(`${path} has only assembly, and none for WebAssembly; ${REMEDY}`);
    const dropped = without(it.SFiles, portable.SFiles);
    if (dropped.length === 0) continue;
    const added = without(portable.GoFiles, it.GoFiles).map((name) => join(it.Dir, name));
    const format = '-f={{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}';
    const objects = list(build, [
      '-deps',
      '-export',
      format,
      'unsafe',
      ...without(portable.Imports, it.Imports),
    ]);
    lines.push(
      ...[...dropped, ...without(it.GoFiles, portable.GoFiles)].map(
        (name) => `drop ${path} ${name}`,
      ),
      ...added.map((file) => `add ${path} ${file}`),
      objects,
    );
    // This puts what the go command does not see into the package's key in the build cache.
    flags.push(
      `-asmflags=${path}=-D=_${digest(objects, ...added.map((file) => readFileSync(file)))}`,
    );
  }
  return { flags, lines };
}
