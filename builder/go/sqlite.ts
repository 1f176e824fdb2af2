/** `--pure-sqlite`: the overlay with which a project's own mattn/go-sqlite3 needs no cgo. */
import { execFileSync } from 'node:child_process';
import { join, relative, resolve } from 'node:path';
import { ToolError } from '../errors.ts';
import { flagOf } from './flags.ts';
import type { ConfiguredGo } from './installation.ts';
import { isSqliteDriver, packagesOf, type Build, type Package } from './libraries.ts';
import { sourcesIn, translateDriver } from './sqlite-driver.ts';
import { rootWithSqlite } from './sqlite-library.ts';
import { storedFile, storedLink } from './stored.ts';

/** The tag `gc` is always set. */
const asWithCgo = (text: string): string =>
  text.replace(/^\/\/(go:| ?\+)build .*/gm, (line) => line.replace(/\bcgo\b/g, 'gc'));

/**
 * The drivers, and the packages that depend on them and have no C of their own. Projects put their use of
 * the driver behind the tag `cgo`, which other libraries must not see.
 */
function usersOfDriver(packages: readonly Package[]): Package[] {
  const users = new Map(packages.filter(isSqliteDriver).map((it) => [it.ImportPath, it]));
  for (const path of users.keys()) {
    for (const it of packages) {
      const isUser = [it.Imports, it.TestImports, it.XTestImports].some((all) =>
        all?.includes(path),
      );
      // A test's main package is generated, and has the directory of the tested one.
      if (isUser && !it.CgoFiles && !it.ImportPath.endsWith('.test')) users.set(it.ImportPath, it);
    }
  }
  return [...users.values()];
}

/** An overlay of go.work or go.mod after `go work edit` or `go mod edit`. */
async function editedManifest(go: ConfiguredGo, build: Build, edits: string[]): Promise<object> {
  const run = (...args: string[]): string => execFileSync(go.command, args, { encoding: 'utf8' });
  const [work = '', mod = ''] = run('env', 'GOWORK', 'GOMOD').split('\n');
  const modfile = new Map([...go.defaultFlags, ...build.flags.map(flagOf)]).get('modfile');
  const [kind, file] = /^(off)?$/.test(work) ? ['mod', resolve(modfile || mod)] : ['work', work];
  return { [file]: await storedFile(run(kind, 'edit', '-print', ...edits, file)) };
}

/**
 * @param checkout - backtab's checkout or package
 * @param targets - the arguments of `go list` that name the packages
 * @returns the build's GOROOT and more of its overlay, unless it does not have the driver
 */
export async function pureSqlite(
  checkout: string,
  go: ConfiguredGo,
  build: Build,
  targets: readonly string[],
): Promise<{ root: string; overlay: Record<string, string> } | undefined> {
  const remote = targets.find((target) => /^[^./].*@/.test(target));
  if (remote) throw new ToolError(`--pure-sqlite cannot build ${remote}; build a checkout of it`);
  const packages = packagesOf(build, ['-deps', ...targets], { CGO_ENABLED: '1' });
  const users = usersOfDriver(packages);
  if (users.length === 0) return undefined;
  const root = await rootWithSqlite(go);
  const overlay: Record<string, string> = {};
  const edits: string[] = [];
  const withC = packages.filter((it) => it.CgoFiles && !isSqliteDriver(it));
  const importsC = (text: string): boolean =>
    withC.some((it) => text.includes(`"${it.ImportPath}"`));
  for (const it of users) {
    const constrained = [...sourcesIn(it.Dir)].filter(([, text]) => asWithCgo(text) !== text);
    if (constrained.some(([, text]) => importsC(text))) continue;
    const files = new Map([
      ...constrained,
      ...(isSqliteDriver(it) ? translateDriver(it, join(checkout, 'sdk/go/sqlite'), root) : []),
    ]);
    let folder = it.Dir;
    const { Path, Version, Dir, GoMod = '' } = it.Module ?? {};
    if (files.size > 0 && Dir?.startsWith(join(go.moduleCache, '/'))) {
      const link = await storedLink(Dir);
      edits.push(`-replace=${Path}@${Version}=${link}`);
      // An old module has none of its own.
      overlay[join(link, 'go.mod')] = GoMod;
      folder = join(link, relative(Dir, folder));
    }
    for (const [name, text] of files) {
      const path = join(folder, name);
      // The compiler's errors must name the file that the user edits.
      const origin = isSqliteDriver(it) ? '' : `//line ${path}:1:1\n`;
      overlay[path] = await storedFile(origin + asWithCgo(text));
    }
  }
  if (edits.length > 0) Object.assign(overlay, await editedManifest(go, build, edits));
  return { root, overlay };
}
