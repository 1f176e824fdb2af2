/** Warns of what a server ignores, where an error would break programs that work. */
import type { ServerOptions, Storage } from 'backtab/server';

const shown = new Set<string>();

/** Prints a warning, unless it has been printed before. */
export function warnOnce(message: string): void {
  if (!shown.has(message)) console.warn(`backtab: ${message}`);
  shown.add(message);
}

/** Variables of Docker images, the option that replaces them, and the value that they would not change. */
export type DockerVariables = readonly (readonly [
  names: RegExp,
  option: string,
  inEffect?: string | number | undefined,
])[];

/**
 * Warns of each such variable in the option `env`, on the console and in the server's output. Only the scripts
 * of the images read them. The warning has no value, which may be a secret.
 */
export function warnOfDockerVariables(
  title: string,
  variables: DockerVariables,
  { env }: ServerOptions,
  storage: Storage,
): void {
  for (const [name, value] of Object.entries(env ?? {})) {
    const [, option, inEffect = ''] =
      variables.find(([names]) => names.test(name.replace(/_FILE$/, ''))) ?? [];
    if (option === undefined || !value || value === String(inEffect)) continue;
    const message = `${title} ignores ${name} in env, which only Docker images read; use the option ${option}`;
    storage.warn(message);
    warnOnce(message);
  }
}
