/** Warns of what a server ignores, where an error would break programs that work. */
import { checks, type ServerOptions, type Storage } from 'backtab/server';

export const { warnOnce } = checks;

/** Warns on the console and in the server's output. */
export function warn(storage: Storage, message: string): void {
  storage.warn(message);
  warnOnce(message);
}

/** A dump can cause a warning for each of its objects. */
const MAX_ALIKE = 5;

/** Passes on a warning of the server. `where` gives the file and line, which may take time to find. */
export type ServerWarning = (message: string, where: () => string) => void;

/** Prints the warnings of one load, but only the first few that differ in nothing but names and numbers. */
export function serverWarnings(title: string): ServerWarning {
  const counts = new Map<string, number>();
  return (message, where) => {
    const kind = message.replaceAll(/(["'`]).*\1|\d+/g, '');
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    const note = count === MAX_ALIKE ? ' (further warnings of this kind are not shown)' : '';
    if (count <= MAX_ALIKE) warnOnce(`${title} warns at ${where()}: ${message}${note}`);
  };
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
    warn(storage, message);
  }
}
