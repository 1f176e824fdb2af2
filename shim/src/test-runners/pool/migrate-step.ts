/** Runs the command or function in `migrate`, and checks that it has worked on our servers. */
import type { Server } from '../../server/index.ts';
import { DEFAULT_TIMEOUT_MS } from '../../server/options.ts';
import { describeSettings, readSettings } from '../variables/settings.ts';
import { observerOf } from '../../server/observer.ts';
import { rivalsOf } from '../variables/rivals.ts';
import type { ServerPlan } from '../configuration.ts';
import { runtimeScript, targetOf, variablesFor } from './environment.ts';
import { notify } from './notices.ts';
import { runScript, type Script } from './script.ts';

/** A server that is being prepared. */
interface Started {
  readonly plan: ServerPlan;
  readonly server: Server;
}

/**
 * Resolves to the servers that it may have connected to. A server without `migrate` has only itself.
 *
 * @param directory - The pool's own.
 * @param modulesFile - Gets the list of the modules that a function has loaded.
 * @throws Error if it fails, or may have migrated another server
 */
export async function runMigrate(
  own: Started,
  all: readonly Started[],
  root: string,
  directory: string,
  modulesFile: string | undefined,
): Promise<ServerPlan[]> {
  const script = scriptOf(own, modulesFile);
  if (script === undefined) return [own.plan];
  const settings = readSettings(process.env, root, true);
  // Its own server has the variables that two servers share.
  const variables = variablesFor([own, ...all].map(targetOf), settings, directory);
  const contacts = () =>
    Promise.all(all.map(async ({ server }) => await observerOf(server)?.contacts()));
  const before = await contacts();
  const timeoutMs = Number(own.plan.options['timeoutMs'] ?? DEFAULT_TIMEOUT_MS);
  await runScript(script, root, { ...process.env, ...variables }, timeoutMs);
  const after = await contacts();
  const reached = all.filter(
    (_, index) => after[index] === undefined || after[index] !== before[index],
  );
  if (reached.length > 0) return reached.map(({ plan }) => plan);
  const cause = 'migrate ended without connecting to a test server';
  const remedy = 'name the variables that it reads in the option variables';
  const rivals = all.flatMap((each) => rivalsOf(targetOf(each), settings));
  if (rivals.length > 0)
    throw new Error(
      `${cause}, and may have changed the server of ${describeSettings(rivals)}; ${remedy}`,
    );
  notify(`${own.plan.name}: ${cause}; ${remedy}`);
  return [];
}

function scriptOf(
  { plan: { name, migrate }, server: { host, port, url, env } }: Started,
  modulesFile: string | undefined,
): Script | undefined {
  if (migrate === undefined) return undefined;
  if (typeof migrate === 'string') return { title: `the command "${migrate}"`, command: migrate };
  const server = { host, port, url, env };
  const job = JSON.stringify({ origin: migrate, name, server, modulesFile });
  const args = [
    ...(migrate.runner === 'node' ? migrate.execArgv : []),
    runtimeScript('migrate-process.mjs'),
    job,
  ];
  return { title: 'the function migrate', command: process.execPath, args };
}
