import { DirectoryLocks } from './directory-locks.ts';
import { Loading } from './loading.ts';
import type { ServerOptions } from './options.ts';
import { firstStart } from './plan.ts';
import type { PromptSession } from './prompt.ts';
import type { Kind } from './recipe.ts';
import { openSnapshot } from './snapshot.ts';

/** Runs a package's program with its recipe, and leaves its streams and its end to the session. */
export async function runInTerminal<Options extends ServerOptions>(
  kind: Kind<Options>,
  session: PromptSession,
  options: ServerOptions,
): Promise<void> {
  const { from } = options;
  if (options.shared === true && !('shared' in kind.options))
    throw new TypeError('an interpreter has only one terminal; remove the option shared');
  const { plan, slot } = await new Loading(kind.assets, options).run((loading) => {
    const opening =
      from === undefined ? undefined : openSnapshot(kind.assets, from, ['options', 'from']);
    // A page has no host directories, so there will be no lock to release.
    return firstStart(kind, options, { locks: new DirectoryLocks(), loading }, opening);
  }, session.signal);
  try {
    await session.print(plan.storage.warnings);
    const spawnOptions = { ...plan.spawnOptions, terminal: true };
    await session.attach(
      slot.spawn(spawnOptions, plan.storage.frozen, 0, plan.recipe.keepsCheckpoints),
    );
  } finally {
    await slot.close();
  }
}
