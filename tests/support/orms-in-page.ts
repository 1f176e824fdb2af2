/** Builds a port's `tests/orms.ts` as a user's project would, on the packed package. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { build } from 'esbuild';
import type { ServerProject } from '../../release/servers/packed.ts';
import { pageOf } from './package-in-page.ts';
import { root, runOk } from './sdk.ts';

/** Gives a project the checkout's Drizzle and Kysely. */
export function linkOrms(directory: string): void {
  for (const library of ['node_modules/drizzle-orm', 'node_modules/kysely'])
    symlinkSync(join(root, library), join(directory, library));
}

/** Checks its types, also as CommonJS, and resolves to what its `run` returns in a page, with bigints as text. */
export async function runOrmsInPage(
  t: TestContext,
  project: ServerProject,
  name: string,
): Promise<unknown> {
  const cwd = project.directory;
  linkOrms(cwd);
  const source = readFileSync(join(root, 'ports', name, 'tests/orms.ts'), 'utf8')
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
