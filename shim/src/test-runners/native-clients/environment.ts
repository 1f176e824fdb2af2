/** The variables that lead this machine's clients to running servers, and keep them from the user's own. */
import { describeSettings, type Setting } from '../variables/settings.ts';
import { variablesOf, type Target } from '../variables/variables.ts';
import { mariadbOverrides } from './mariadb.ts';
import { postgresOverrides } from './postgres.ts';

/** What the caller provides. */
interface Context {
  /** Makes a new, private directory, which must last as long as the clients. */
  readonly directory: () => string;
  /** Warnings of the same topic say the same. */
  readonly warn: (message: string, topic?: string) => void;
}

/** Returns the variables to set, and as undefined those to remove. */
export function clientVariables(
  targets: readonly Target[],
  settings: readonly Setting[],
  { directory, warn }: Context,
): NodeJS.ProcessEnv {
  const { variables, redirected } = variablesOf(targets, settings);
  if (redirected.length > 0) {
    const remedy = `in the option variables, set it to a template such as '{url}' to accept that, or to false to keep it`;
    warn(
      `the test server replaces the one named by ${describeSettings(redirected)}; ${remedy}`,
      'redirected',
    );
  }
  const { MYSQL_HOST: host, MYSQL_TCP_PORT: port } = variables;
  return {
    ...('PGHOST' in variables && postgresOverrides(warn)),
    ...(host !== undefined &&
      port !== undefined &&
      mariadbOverrides(host, port, directory(), warn)),
    ...variables,
  };
}
