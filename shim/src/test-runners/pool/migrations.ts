/** Applies the migrations to new servers, once for as long as their files do not change. */
import { join } from 'node:path';
import { limitServers } from '../../nodejs/threads.ts';
import { handoverOf } from '../../server/handover.ts';
import { messageOf } from '../../thrown.ts';
import type { Configuration, ServerPlan } from '../configuration.ts';
import { importServer } from '../../stack/packages.ts';
import { withOwnOptions } from '../own-options.ts';
import type { Target } from '../variables/variables.ts';
import { targetOf } from './environment.ts';
import { fingerprintOf, projectFingerprint } from './fingerprint.ts';
import { runMigrate } from './migrate-step.ts';
import { toolFiles } from './reuse-key.ts';
import { areCurrent, Reuse, type Modules, type Reach } from './reuse.ts';
import { Source } from './source.ts';
import { optionsOfCopy, Template, type Start } from './template.ts';

/** Sees the servers before `migrate` does, and may throw. */
export type Check = (targets: readonly Target[]) => void;

/** One application of the migrations, which may have failed. */
interface Attempt {
  readonly fingerprint: string;
  /** Whether files changed while it ran. */
  readonly sawChange: boolean;
  /** Only in watch mode, with the option `reuse`. */
  readonly modules: Modules | undefined;
  readonly templates: Promise<Template[]>;
}

/** The migrated data of a configuration's servers. */
export class Migrations {
  readonly #configuration: Configuration;
  readonly #directory: string;
  readonly #check: Check;
  #last: Promise<Attempt | undefined> = Promise.resolve(undefined);

  /** @param directory - The pool's own. */
  constructor(configuration: Configuration, directory: string, check: Check) {
    this.#configuration = configuration;
    this.#directory = directory;
    this.#check = check;
  }

  /** Resolves to a template for each server. */
  async current(): Promise<Template[]> {
    const attempt = this.#last.then((last) => this.#renew(last));
    this.#last = attempt;
    return await (
      await attempt
    ).templates;
  }

  async #renew(last: Attempt | undefined): Promise<Attempt> {
    const { isWatching, root, servers } = this.#configuration;
    const paths = servers.flatMap(({ inputs, watch }) => [inputs, (isWatching && watch) || []]);
    if (isWatching && servers.some(({ migrate, reuse }) => migrate && reuse))
      paths.push(toolFiles(root));
    const named = fingerprintOf(paths.flat());
    const readsAny = isWatching && servers.some(({ migrate, watch }) => migrate && !watch);
    const fingerprint = (): string => named + (readsAny ? projectFingerprint(root) : '');
    const before = fingerprint();
    const old = await last?.templates.catch(() => undefined);
    const isSame =
      last?.fingerprint === before && (last.modules === undefined || areCurrent(last.modules));
    // The files of one run share a failure too. In watch mode, the user may have removed its cause elsewhere.
    if ((old !== undefined || !isWatching) && isSame) return last;
    for (const template of old ?? []) template.retire();
    let modules: Modules | undefined;
    const templates = newTemplates(this.#configuration, this.#directory, this.#check, (loaded) => {
      if (isWatching) modules = loaded;
    });
    await templates.catch(() => undefined);
    const after = fingerprint();
    // Once, that may be the user's edit. Twice in a row, the command itself writes into the project.
    return {
      fingerprint: last?.sawChange ? after : before,
      sawChange: after !== before || modules?.isSettled === false,
      modules: modules && last?.sawChange ? { ...modules, isSettled: true } : modules,
      templates,
    };
  }
}

/**
 * Starts servers, migrates them, and stops them again, as far as the option `reuse` has no data.
 *
 * @param noteModules - Gets those that the data depends on, if `reuse` knows them.
 */
export async function newTemplates(
  { root, servers: plans, caller }: Pick<Configuration, 'root' | 'servers' | 'caller'>,
  directory: string,
  check?: Check,
  noteModules?: (modules: Modules | undefined) => void,
): Promise<Template[]> {
  limitServers();
  const planned = await Promise.all(
    plans.map(async (given) => {
      const { module, file } = await importServer(given.name, join(root, 'package.json'));
      // cast: the package checks the options, and has the members of all servers.
      const start = module.start.bind(module) as unknown as Start;
      return { plan: withOwnOptions(given, module), start, file };
    }),
  );
  const reuse = await Reuse.open(planned, root, caller);
  const isNew = ({ plan }: Pick<Original, 'plan'>): boolean => !reuse.found.has(plan.name);
  // `migrate` gets all servers.
  const needsAll = planned.some((each) => isNew(each) && each.plan.migrate !== undefined);
  const starting = planned
    .filter((each) => needsAll || isNew(each))
    .map(async ({ plan, start }) => ({
      plan,
      start,
      server: await named(plan, start(firstOptions(plan, reuse))),
    }));
  try {
    const started = await Promise.all(starting);
    if (needsAll) check?.(started.map(targetOf));
    const reach = await migrateAll(started, reuse, root, directory);
    const templates = await templatesOf(planned, started, reuse, reach);
    // The rest then runs on their warm workers.
    await Promise.allSettled(started.map(({ server }) => server.stop()));
    await reuse.save(() => templates, reach);
    noteModules?.(reuse.modules);
    return templates;
  } catch (error) {
    void Promise.allSettled(starting.map(async (each) => (await each).server.stop()));
    throw error;
  } finally {
    reuse.close();
  }
}

/** The options with which a server gets its `init` and `migrations`, or their earlier result. */
export function firstOptions(plan: ServerPlan, { found }: Reuse): object {
  const snapshot = found.get(plan.name);
  return snapshot === undefined ? { ...plan.options } : optionsOfCopy(plan, snapshot);
}

/** A server that has loaded its `init` and `migrations`. */
export interface Original {
  readonly plan: ServerPlan;
  readonly start: Start;
  readonly server: Awaited<ReturnType<Start>>;
}

/** Runs each server's `migrate` in order, unless its data was found. */
export async function migrateAll(
  all: readonly Original[],
  reuse: Reuse,
  root: string,
  directory: string,
): Promise<Reach> {
  const reach = new Map<ServerPlan, ServerPlan[]>();
  for (const each of all.filter(({ plan }) => !reuse.found.has(plan.name))) {
    const modulesFile = reuse.expectModules(each.plan, directory);
    reach.set(
      each.plan,
      await named(each.plan, runMigrate(each, all, root, directory, modulesFile)),
    );
  }
  return reach;
}

/** Captures the servers' present data, unless it is still that which was found. They keep running. */
export function templatesOf(
  planned: readonly Omit<Original, 'server'>[],
  started: readonly Original[],
  { found }: Reuse,
  reach: Reach,
): Promise<Template[]> {
  const reached = new Set([...reach.values()].flat().map(({ name }) => name));
  const templateOf = async ({ plan, start }: Omit<Original, 'server'>): Promise<Template> => {
    const server = started.find((each) => each.plan.name === plan.name)?.server;
    const kept = reached.has(plan.name) ? undefined : found.get(plan.name);
    const taken = kept ?? (server && (await (handoverOf(server)?.capture() ?? server.snapshot())));
    if (taken === undefined) throw new Error('its function "snapshot" returned no snapshot');
    return new Template(plan, start, new Source(taken));
  };
  return Promise.all(planned.map((each) => named(each.plan, templateOf(each))));
}

/** Says which server an error is about. */
async function named<T>({ name }: ServerPlan, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (cause) {
    throw Object.assign(new Error(`${name}: ${messageOf(cause)}`), cause);
  }
}
