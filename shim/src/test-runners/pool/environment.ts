/** The variables of test files and of `migrate`. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ServerPlan } from '../configuration.ts';
import { ownServersOf } from '../variables/own-servers.ts';
import { RULES_VARIABLE, type SocketRules } from '../socket-rules.ts';
import type { Setting } from '../variables/settings.ts';
import { keptBy, type Target } from '../variables/variables.ts';
import { clientVariables } from '../native-clients/environment.ts';
import { notify } from './notices.ts';

/** The path of a script in the runtime's build. This module is bundled there, and into build/cli. */
export const runtimeScript = (name: string): string =>
  fileURLToPath(new URL(`../../shim/dist/${name}`, import.meta.url));

/** A running server, as the rules for variables see it. */
export function targetOf({
  plan: { name, variables, strict },
  server: { url, env },
}: {
  readonly plan: ServerPlan;
  readonly server: Pick<Target, 'url' | 'env'>;
}): Target {
  return { name, variables, strict, url, env };
}

/**
 * Returns the variables to set or remove.
 *
 * @param directory - The pool's own, for the files that they name.
 * @param servers - Those whose resets drivers are not to report.
 */
export function variablesFor(
  targets: readonly Target[],
  settings: readonly Setting[],
  directory: string,
  servers: SocketRules['servers'] = [],
): NodeJS.ProcessEnv {
  const variables = clientVariables(targets, settings, {
    directory: () => mkdtempSync(join(directory, 'clients-')),
    warn: notify,
  });
  const rules: SocketRules = { servers, own: ownServersOf(settings, variables, keptBy(targets)) };
  const { NODE_OPTIONS: options = '' } = process.env;
  const preload = `--require ${JSON.stringify(runtimeScript('test-child.cjs'))}`;
  const needsPreload =
    servers.length + rules.own.length > 0 &&
    targets.every((each) => each.variables?.['NODE_OPTIONS'] !== false);
  return {
    ...(needsPreload && { NODE_OPTIONS: `${options.replace(preload, '')} ${preload}`.trim() }),
    ...variables,
    [RULES_VARIABLE]: JSON.stringify(rules),
  };
}
