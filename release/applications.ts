/**
 * `node release/applications.ts [NAME…]` is the part of `make gallery` that builds applications: ports whose
 * folders have a `stack.json`. Each becomes a project as a user would have it, and then a bundle.
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseCluster } from '../cli/src/cluster.ts';
import { ToolError } from '../builder/errors.ts';
import { copyFiles } from '../builder/ports/files.ts';
import { digest } from '../builder/digest.ts';
import type { Recipe } from '../builder/ports/recipe.ts';
import { stageNotices } from './servers/notices.ts';
import { stageCode } from './servers/stage.ts';
import { root } from './dist/files.ts';
import { installTools, isApplication, ports, portsWith } from '../builder/gallery.ts';

/** Has a project for each application, and the server packages of all. */
const directory = join(root, 'build/applications');

/** What an application's folder has only for this checkout. */
const NOT_COPIED = /^(recipe\.sh|README\.md|__pycache__)$|\.ts$/;

/** The server packages that an application's stack file names. */
function serversOf({ folder }: Recipe): Recipe[] {
  const file = join(folder, 'stack.json');
  const { nodes } = parseCluster(readFileSync(file, 'utf8'), file);
  const names = new Set(nodes.flatMap(({ server }) => server?.package ?? []));
  return Array.from(names, (name) => ports.recipes.get(name));
}

async function install(server: Recipe): Promise<void> {
  const target = join(directory, 'node_modules/@backtab', server.name);
  const upstreams = await stageCode(server, target);
  // Collecting the licenses takes longer than all the rest.
  const keys = await Promise.all(upstreams.map((each) => ports.key(each)));
  const notices = join(directory, 'node_modules/.notices', `${server.name}-${digest(...keys)}`);
  if (!existsSync(notices)) {
    const draft = `${notices}.${process.pid}`;
    mkdirSync(draft, { recursive: true });
    await stageNotices(server, upstreams, draft);
    renameSync(draft, notices);
  }
  cpSync(notices, target, { recursive: true });
}

/** Builds an application and its servers. Resolves to the directory of its site. */
export async function buildApplication(name: string): Promise<string> {
  const application = ports.recipes.get(name);
  const servers = serversOf(application);
  await installTools([application, ...servers]);
  const runtime = join(directory, 'node_modules/backtab');
  mkdirSync(join(directory, 'node_modules'), { recursive: true });
  rmSync(runtime, { force: true });
  symlinkSync('../../..', runtime);
  for (const server of servers) await install(server);

  const project = join(directory, name);
  const built = await ports.programs(application);
  rmSync(project, { recursive: true, force: true });
  const filter = (path: string): boolean => !NOT_COPIED.test(basename(path));
  cpSync(application.folder, project, { recursive: true, filter });
  copyFiles(built, project);
  const script = join(application.folder, 'prepare.ts');
  if (existsSync(script)) {
    // cast: ports/README.md describes this module.
    const { prepare } = (await import(pathToFileURL(script).href)) as {
      prepare: (project: string) => Promise<void>;
    };
    await prepare(project);
  }

  const [site, draft] = [join(project, 'site'), join(project, 'site.new')];
  const command = [
    join(root, 'build/cli/backtab.mjs'),
    'bundle',
    join(project, 'stack.json'),
    draft,
  ];
  const { status } = spawnSync(process.execPath, command, {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status !== 0) throw new ToolError(`the application ${name} could not be bundled`);
  copyFiles(join(project, 'licenses'), join(draft, 'licenses'));
  // The gallery offers it from now on.
  renameSync(draft, site);
  return site;
}

if (import.meta.main) {
  try {
    const names = process.argv.slice(2);
    const chosen =
      names.length === 0 ? portsWith('stack.json') : names.map((name) => ports.recipes.get(name));
    for (const { name } of chosen.filter(isApplication)) {
      await buildApplication(name);
      console.log(`${name}: build/applications/${name}/site`);
    }
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    console.error(`backtab: ${error.message}`);
    process.exitCode = 1;
  }
}
