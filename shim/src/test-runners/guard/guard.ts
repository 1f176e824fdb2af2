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
import { readVariables } from '../own-variables.ts';
import { families, partsOf, type Family } from '../variables/families.ts';
import { ownServersOf } from '../variables/own-servers.ts';
import { readSettings } from '../variables/settings.ts';
import { NO_SERVICE, variablesOf, type Target } from '../variables/variables.ts';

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
    const workerData = `this test has no test server; ${remedy}, or keep your own database with ${member}: { ${GUARD_SWITCH}: 'off' }`;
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
   * @param shell - For a project that has not asked for these servers, the variables with which the runner began.
   *   It keeps a server that it has chosen itself, as by starting a container, but none from the shell or `.env`.
   */
  variables(
    servers: readonly Guarded[],
    env: NodeJS.ProcessEnv,
    root: string,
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
      .filter((each) => !isChosen(each));
    const { variables } = variablesOf(targets, settings);
    const rules: SocketRules = { servers: [], own: ownServersOf(settings, variables) };
    // Vitest cannot remove a variable.
    const entries = Object.entries(variables)
      .filter(([name, value]) => (value ?? env[name]) !== undefined)
      .map(([name, value]) => [name, value ?? (name === 'PGSERVICE' ? NO_SERVICE : '')] as const);
    const replaced = JSON.stringify(entries.map(([name]) => [name, env[name]]));
    // Workers inherit this. The result must have no password, since Vitest writes it into its HTML report.
    const holder = `${REPLACED}_${hash('sha256', replaced).slice(0, 8).toUpperCase()}`;
    process.env[holder] = replaced;
    return {
      ...Object.fromEntries(entries),
      [REPLACED]: holder,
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
