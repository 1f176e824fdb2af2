/**
 * Fails closed. A runner's main process gives its workers variables that lead to a dead end, and only a lease
 * replaces them. A test whose set-up did not run therefore reaches no database.
 */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { TestServers } from '../configuration.ts';
import { GUARD_SWITCH, RULES_VARIABLE, type SocketRules } from '../socket-rules.ts';
import { isForeign } from '../../common/package-name.ts';
import { readVariables } from '../own-options.ts';
import { families, partsOf, type Family } from '../variables/families.ts';
import { ownServersOf } from '../variables/own-servers.ts';
import { rivalsOf } from '../variables/rivals.ts';
import { readSettings, type Setting } from '../variables/settings.ts';
import {
  keptBy,
  NO_SERVICE,
  urlVariable,
  variablesOf,
  type Target,
} from '../variables/variables.ts';

/** Those of the dead end, by protocol. */
export type Ports = Readonly<Record<Family['scheme'] | 'http', number>>;

/** What the guard needs of a server. */
export type Guarded = Pick<Target, 'name' | 'variables'>;

/** This variable names another one, which has the values that the guard has replaced, as JSON. */
export const REPLACED = 'BACKTAB_TEST_REPLACED';

/** @throws TypeError for a mistake in the option `variables`. */
export function guardedOf(servers: TestServers): Guarded[] {
  return Object.entries(servers).map(([name, options]) => ({
    name,
    variables: readVariables(name, Reflect.get(Object(options), 'variables')),
  }));
}

/** Whether a server is the user's own module, which may set the variables of any family. */
export const isOwnModule = ({ name }: Guarded): boolean => isForeign(name);

/** Whether a project has opted out. */
export const isGuardOff = (env: object): boolean => Reflect.get(env, GUARD_SWITCH) === 'off';

/** The values that the guarded variables had. */
export function replacedIn(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  // cast: `Guard` has written it.
  const entries = JSON.parse(env[env[REPLACED] ?? REPLACED] ?? '[]') as [string, string | null][];
  return Object.fromEntries(entries.map(([name, value]) => [name, value ?? undefined]));
}

/** Whether a setting names a server of a target's kind. libpq needs no more than a database's name for that. */
function isNamedIn(settings: readonly Setting[], target: Target): boolean {
  const { name, env = {}, variables = {} } = target;
  const names = [
    urlVariable(name),
    ...Object.keys(variables),
    ...('PGHOST' in env ? ['PGDATABASE'] : []),
  ];
  return (
    rivalsOf(target, settings).length > 0 || settings.some((each) => names.includes(each.name))
  );
}

/** The dead end of a run. It does not keep the process alive. */
export class Guard {
  readonly #thread: Worker;
  readonly #ports: Ports;

  private constructor(thread: Worker, ports: Ports) {
    this.#thread = thread;
    this.#ports = ports;
  }

  /** @param member - The member of a project's configuration that takes the switch. */
  static async start(remedy: string, member: string): Promise<Guard> {
    const workerData = `this test has no test server; ${remedy}, keep a variable by setting it to false in the option variables, or else turn the guard off with ${member}: { ${GUARD_SWITCH}: 'off' }`;
    const script = new URL('./dead-end-thread.cjs', import.meta.url);
    const thread = new Worker(script, { workerData, execArgv: [], env: {} });
    // cast: what the thread posts.
    const [ports] = (await once(thread, 'message')) as [Ports];
    // Without the thread, the ports refuse connections.
    thread.on('error', () => undefined).unref();
    return new Guard(thread, ports);
  }

  /**
   * The variables for the workers of the project in `root`, which would otherwise have `env`.
   *
   * @param isAsked - Whether the project itself names these servers. Otherwise it gets only the variables of those
   *   whose kind a setting names, since a variable that appears from nowhere changes what an application does.
   * @param shell - If the root has not asked for these servers either, the variables with which the runner began.
   *   The project keeps a server that it has chosen itself, as by starting a container, but none from the shell or `.env`.
   */
  variables(
    servers: readonly Guarded[],
    env: NodeJS.ProcessEnv,
    root: string,
    isAsked: boolean,
    shell?: NodeJS.ProcessEnv,
  ): Record<string, string> {
    const settings = readSettings(env, root);
    const ambient = new Set(readSettings(shell ?? env, root).map(({ value }) => value));
    const isChosen = (target: Target): boolean =>
      Object.keys(variablesOf([target], settings).variables).some(
        (name) => env[name] && !ambient.has(env[name]),
      );
    const targets = servers
      .flatMap((each) => this.#targetsOf(each))
      .filter((each) => !isChosen(each) && (isAsked || isNamedIn(settings, each)));
    if (targets.length === 0) return {};
    const { variables } = variablesOf(targets, settings);
    const rules: SocketRules = {
      servers: [],
      own: ownServersOf(settings, variables, keptBy(targets)),
    };
    // Vitest cannot remove a variable.
    const entries = Object.entries(variables)
      .filter(([name, value]) => (value ?? env[name]) !== undefined)
      .map(([name, value]) => [name, value ?? (name === 'PGSERVICE' ? NO_SERVICE : '')] as const);
    const replaced = JSON.stringify(entries.map(([name]) => [name, env[name]]));
    // Workers inherit this. The result must have no password, since Vitest writes it into its HTML report.
    const holder = `${REPLACED}_${hash('sha256', replaced).slice(0, 8).toUpperCase()}`;
    const hasValues = entries.some(([name]) => env[name] !== undefined);
    if (hasValues) process.env[holder] = replaced;
    return {
      ...Object.fromEntries(entries),
      [REPLACED]: holder,
      ...(!hasValues && { [holder]: replaced }),
      ...(rules.own.length > 0 && { [RULES_VARIABLE]: JSON.stringify(rules) }),
    };
  }

  readonly stop = async (): Promise<void> => {
    await this.#thread.terminate();
  };

  #targetsOf(server: Guarded): Target[] {
    const own = families.filter(
      ({ packages }) => isOwnModule(server) || packages.test(server.name),
    );
    if (own.length === 0) return [{ ...server, url: `http://127.0.0.1:${this.#ports.http}` }];
    return own.map(({ scheme, variables }) => {
      const place = `127.0.0.1:${this.#ports[scheme]}`;
      const url = `${scheme}://${scheme === 'redis' ? place : `backtab@${place}/no_test_server`}`;
      const entries = Object.entries(variables).map(
        ([name, part]) => [name, partsOf(url)[part]] as const,
      );
      return { ...server, url, env: Object.fromEntries(entries) };
    });
  }
}
