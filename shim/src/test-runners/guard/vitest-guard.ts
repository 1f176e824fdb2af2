/** The last `globalSetup` of a configuration that has `forVitest`. Unlike a plugin's hook, it reaches all projects. */
import { reportUnused } from '../connection.ts';
import { RULES_VARIABLE } from '../socket-rules.ts';
import { CONFIGURATION_KEY } from '../test-file.ts';
import { addSetupFile, GUARDED_KEY, shellOfRun, type WithSetupFiles } from '../vitest.ts';
import { Guard, isGuardOff, REPLACED, type Guarded } from './guard.ts';

/** What is used of a project. */
interface Project extends WithSetupFiles {
  readonly config: WithSetupFiles['config'] & {
    readonly pool: string;
    readonly browser?: { readonly enabled?: boolean };
    readonly root: string;
    env?: NodeJS.ProcessEnv;
  };
  getProvidedContext?(): Readonly<Record<string, string | undefined>>;
  /** Vitest has it since 3.0. Before, all workers get the `env` of the root. */
  readonly vitest?: Project & { readonly projects: readonly Project[] };
}

function serversOf({ config }: Project): Guarded[] {
  // cast: `forVitest` has written it.
  return JSON.parse(config.env?.[GUARDED_KEY] ?? '[]') as Guarded[];
}

export default async function setUp(own: Project): Promise<(() => Promise<void>) | undefined> {
  const root = own.vitest ?? own;
  const all = own.vitest?.projects ?? [own];
  // That of the root runs last, when the others have set their variables.
  const projects = (own.config === root.config ? all : [own]).filter(
    ({ config }) => !config.env?.[REPLACED],
  );
  if (projects.length === 0) return undefined;
  const remedy =
    'use Vitest 3.1 or newer with forVitest in the plugins of each project that needs one';
  const guard = await Guard.start(remedy, 'env');
  const envOf = ({ config }: Project) => ({ ...process.env, ...root.config.env, ...config.env });
  // Whether servers were used depends on all projects that have them.
  const configurations = new Set(
    all
      .filter((project) => !isGuardOff(envOf(project)))
      .flatMap((project) => project.getProvidedContext?.()[CONFIGURATION_KEY] ?? []),
  );
  for (const project of projects) {
    const { config } = project;
    const env = envOf(project);
    if (isGuardOff(env)) continue;
    const named = [project, root].flatMap(serversOf);
    const variables =
      named.length > 0
        ? guard.variables(named, env, config.root, serversOf(project).length > 0)
        : guard.variables(all.flatMap(serversOf), env, config.root, false, shellOfRun());
    config.env = { ...config.env, ...variables };
    const runsInNode = /^(vm)?(forks|threads)$/i.test(config.pool) && !config.browser?.enabled;
    if (RULES_VARIABLE in variables && runsInNode) addSetupFile(project, 'test-child.cjs');
  }
  return async () => {
    await Promise.all([guard.stop(), reportUnused(configurations)]);
  };
}
