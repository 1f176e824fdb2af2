import type { PromptSession } from 'backtab/server';
import { targetOf } from './clients.ts';
import { postgres } from './launcher.ts';

/** Runs the server and psql for `<backtab-prompt>`. */
export async function prompt(session: PromptSession): Promise<void> {
  const { env, node } = await session.startServer();
  // With the name, psql finds a shared server again that another tab has taken over.
  const { spawn, ...target } = targetOf(postgres, session.options, {
    ...env,
    ...{ PGHOST: node.name, PGPORT: String(node.port), PGCLIENTENCODING: 'UTF8' },
  });
  const psql = { argv0: '/usr/bin/psql', args: ['--pset=pager=off'], terminal: true };
  await session.attach(await spawn({ ...target, ...psql }));
}
