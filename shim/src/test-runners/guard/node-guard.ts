/** Under node:test, what is imported before `forNodeTest` has read the user's own variables, and may keep them. */
import { Socket } from 'node:net';
import { GUARD_SWITCH, refusePorts } from '../socket-rules.ts';
import { portOf } from '../variables/families.ts';
import { isGuardOff } from './guard.ts';

/**
 * Keeps this thread from the ports in the variables that a lease has replaced.
 *
 * @param before - The variables before the lease.
 * @param isStrict - Whether that includes a port that another variable still names, which tests may use on purpose.
 * @throws Error if a connection to one is open already
 */
export function guardEarlyImports(before: NodeJS.ProcessEnv, isStrict: boolean): void {
  const { env } = process;
  if (isGuardOff(env)) return;
  const named = new Set(Object.entries(env).map(([name, value]) => portOf(name, value)));
  const refusals = new Map<number | undefined, string>();
  for (const [name, value] of Object.entries(before)) {
    const port = portOf(name, value);
    if (port === undefined || port === portOf(name, env[name]) || (named.has(port) && !isStrict))
      continue;
    const remedy = `import your application after that call, also inside migrate, or set ${GUARD_SWITCH}=off`;
    refusals.set(
      port,
      `backtab: a client uses the server that ${name} named before forNodeTest; ${remedy}`,
    );
  }
  refusePorts(refusals);
  // cast: no public function has the open sockets.
  const handles = (process as { _getActiveHandles?: () => unknown[] })._getActiveHandles?.() ?? [];
  const sockets = handles.filter((each) => each instanceof Socket);
  const open = sockets.find(({ remotePort }) => refusals.has(remotePort));
  if (open !== undefined) throw new Error(refusals.get(open.remotePort));
}
