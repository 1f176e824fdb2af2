/** Builds a port's `tests/orms.ts` as a user's project would, on the packed package. */
import { existsSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { build } from 'esbuild';
import { ServerProject } from '../../release/servers/packed.ts';
import { pageOf } from './package-in-page.ts';
import { root, runOk } from './sdk.ts';

/** Gives a project the checkout's Drizzle and Kysely. */
export function linkOrms(directory: string): void {
  for (const library of ['node_modules/drizzle-orm', 'node_modules/kysely'])
    if (!existsSync(join(directory, library)))
      symlinkSync(join(root, library), join(directory, library));
}

/** The oldest and the newest that the manual names. */
export const ormVersions = [
  ['drizzle-orm@0.36.4', 'kysely@0.27.6'],
  ['drizzle-orm@1.0.0-rc.6', 'kysely@0.29.10'],
] as const;

/** Runs a port's `tests/orm-versions.ts` with those versions. */
export async function runOrmVersionsInPage(
  t: TestContext,
  name: string,
  versions: readonly string[],
): Promise<unknown> {
  const project = new ServerProject();
  t.after(() => project[Symbol.dispose]());
  const prefix = join(project.directory, 'libraries');
  await runOk('npm', [
    'install',
    '--no-audit',
    '--no-fund',
    '--ignore-scripts',
    '--prefix',
    prefix,
    ...versions,
  ]);
  for (const library of ['node_modules/drizzle-orm', 'node_modules/kysely'])
    renameSync(join(prefix, library), join(project.directory, library));
  await project.install(name);
  return await runOrmsInPage(t, project, name, 'orm-versions.ts');
}

/** Checks its types, also as CommonJS, and resolves to what its `run` returns in a page, with bigints as text. */
export async function runOrmsInPage(
  t: TestContext,
  project: ServerProject,
  name: string,
  script = 'orms.ts',
): Promise<unknown> {
  const cwd = project.directory;
  linkOrms(cwd);
  const source = readFileSync(join(root, 'ports', name, 'tests', script), 'utf8')
    .replace('../server.ts', `@backtab/${name}`)
    .replace('../drizzle.ts', `@backtab/${name}/drizzle`);
  const files = ['orms.mts', 'orms.cts'];
  for (const file of files) writeFileSync(join(cwd, file), source);
  const flags = '--noEmit --strict --skipLibCheck --module nodenext'.split(' ');
  await runOk(
    process.execPath,
    [join(root, 'node_modules/typescript/bin/tsc'), ...flags, ...files],
    { cwd },
  );
  // esbuild does not copy the package's other files, so its output goes beside them.
  const outdir = `node_modules/@backtab/${name}`;
  await build({
    ...{
      absWorkingDir: cwd,
      entryPoints: ['orms.mts'],
      outdir,
      external: ['backtab', '/node_modules/*'],
    },
    ...{ bundle: true, minify: true, splitting: true, format: 'esm' },
    alias: { 'backtab/server': '/node_modules/backtab/shim/dist/server.js' },
  });
  const page = await pageOf(t, project);
  const json = await page.evaluate(async (entry) => {
    const { run } = (await import(entry)) as { run: () => Promise<object> };
    return JSON.stringify(await run(), (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    );
  }, `/${outdir}/orms.js`);
  return JSON.parse(json);
}
