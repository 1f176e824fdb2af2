/** Applies the migrations to new servers, once for as long as their files do not change. */
import { join } from 'node:path';
import { limitServers } from '../../nodejs/threads.ts';
import { handoverOf } from '../../server/handover.ts';
import { messageOf } from '../../thrown.ts';
import type { Configuration, ServerPlan } from '../configuration.ts';
import { importServer } from '../../stack/packages.ts';
import { withOwnVariables } from '../own-variables.ts';
import { fingerprintOf, projectFingerprint } from './fingerprint.ts';
import { runMigrate } from './migrate-step.ts';
import { Template, type Start } from './template.ts';

/** One application of the migrations, which may have failed. */
interface Attempt {
  readonly fingerprint: string;
  /** Whether files changed while it ran. */
  readonly sawChange: boolean;
  readonly templates: Promise<Template[]>;
}

/** The migrated data of a configuration's servers. */
export class Migrations {
  readonly #configuration: Configuration;
  readonly #directory: string;
  #last: Promise<Attempt | undefined> = Promise.resolve(undefined);

  /** @param directory - The pool's own. */
  constructor(configuration: Configuration, directory: string) {
    this.#directory = directory;
    this.#configuration = configuration;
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
    const named = fingerprintOf(paths.flat());
    const readsAny = isWatching && servers.some(({ migrate, watch }) => migrate && !watch);
    const fingerprint = (): string => named + (readsAny ? projectFingerprint(root) : '');
    const before = fingerprint();
    const old = await last?.templates.catch(() => undefined);
    // The files of one run share a failure too. In watch mode, the user may have removed its cause elsewhere.
    if ((old !== undefined || !isWatching) && last?.fingerprint === before) return last;
    for (const template of old ?? []) template.retire();
    const templates = migrate(this.#configuration, this.#directory);
    await templates.catch(() => undefined);
    const after = fingerprint();
    // Once, that may be the user's edit. Twice in a row, the command itself writes into the project.
    return {
      fingerprint: last?.sawChange ? after : before,
      sawChange: after !== before,
      templates,
    };
  }
}

async function migrate(
  { root, servers: plans }: Configuration,
  directory: string,
): Promise<Template[]> {
  limitServers();
  const starting = plans.map(async (given) => {
    const { module } = await importServer(given.name, join(root, 'package.json'));
    const plan = withOwnVariables(given, module);
    // cast: the package checks the options, and has the members of all servers.
    const start = module.start.bind(module) as unknown as Start;
    return { plan, start, server: await named(plan, start(plan.options)) };
  });
  try {
    const started = await Promise.all(starting);
    await migrateAll(started, root, directory);
    const templates = await templatesOf(started);
    // The rest then runs on their warm workers.
    await Promise.allSettled(started.map(({ server }) => server.stop()));
    return await templates();
  } catch (error) {
    void Promise.allSettled(starting.map(async (each) => (await each).server.stop()));
    throw error;
  }
}

/** A server that has loaded its `init` and `migrations`. */
export interface Original {
  readonly plan: ServerPlan;
  readonly start: Start;
  readonly server: Awaited<ReturnType<Start>>;
}

/** Runs each server's `migrate`, in order. */
export async function migrateAll(
  all: readonly Original[],
  root: string,
  directory: string,
): Promise<void> {
  for (const each of all) await named(each.plan, runMigrate(each, all, root, directory));
}

/** Makes the templates at its first call, which a command without leases never pays for. */
export type LazyTemplates = () => Promise<Template[]>;

/** Captures the servers' present data. They keep running. */
export async function templatesOf(all: readonly Original[]): Promise<LazyTemplates> {
  const makers = await Promise.all(all.map((each) => named(each.plan, capture(each))));
  let templates: Promise<Template[]> | undefined;
  return () => (templates ??= Promise.all(makers.map((make) => make())));
}

async function capture({ plan, start, server }: Original): Promise<() => Promise<Template>> {
  const taken = await (handoverOf(server)?.capture() ?? server.snapshot());
  return async () => new Template(plan, start, typeof taken === 'function' ? await taken() : taken);
}

/** Says which server an error is about. */
async function named<T>({ name }: ServerPlan, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (cause) {
    throw Object.assign(new Error(`${name}: ${messageOf(cause)}`), cause);
  }
}
