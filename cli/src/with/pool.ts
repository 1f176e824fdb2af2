/** Runs the pool of `backtab/test` in the tool's process, where the servers' programs are compiled already. */
import {
  migrateAll,
  Pool,
  takeNotices,
  templatesOf,
  type Loan,
  type ServerPlan,
} from '../../../shim/src/tool.ts';
import { errorCode, messageOf, ToolError } from '../../../builder/errors.ts';
import { report } from '../common/output/report.ts';
import { Refusal } from './http.ts';
import type { Started } from './servers.ts';

const IN_MOUNT = 'a server with data in a mount cannot be leased; use the option disk instead';

/** Prints the warnings that were given to `notify`. */
export const reportNotices = (): void => takeNotices().forEach(report);

/**
 * Migrates the command's servers, and returns the function that starts the servers of a lease.
 *
 * @param directory - Makes a temporary directory.
 * @throws ToolError if a migration fails
 */
export async function preparePool(
  servers: readonly Started[],
  directory: () => string,
): Promise<() => Promise<Loan>> {
  const root = process.cwd();
  const isMigrated = servers.some((each) => each.isMigrated);
  if (isMigrated) {
    await migrateAll(servers, root, directory()).catch((error: unknown) => {
      reportNotices();
      throw new ToolError(messageOf(error));
    });
  }
  const obstacle = servers.map(obstacleOf).find((each) => each !== undefined);
  if (obstacle !== undefined) return () => Promise.reject(new Refusal(409, obstacle));

  const network = `templates-${process.pid}`;
  const originals = servers.map((each) => ({ ...each, plan: forCopies(each, network) }));
  // A snapshot now saves migrating twice. But a disk has the data of earlier runs, and a command without
  // migrations should not wait. The pool then starts from new servers at the first lease.
  const isFresh = servers.every(({ plan }) => plan.options['disk'] === undefined);
  const templates = isMigrated && isFresh ? templatesOf(originals) : undefined;
  // A command that takes no lease is not affected by a failure.
  await templates?.catch(() => undefined);
  const plans = originals.map(({ plan }) => plan);
  const configuration = { owner: process.pid, root, isWatching: false, servers: plans };
  let pool: Pool | undefined;
  return async () => {
    try {
      return await (pool ??= new Pool(configuration, directory(), templates)).lend();
    } catch (error) {
      // The command's own server has locked a host directory.
      throw errorCode(error) === 'EBUSY' ? new Refusal(409, IN_MOUNT) : error;
    } finally {
      reportNotices();
    }
  };
}

/** Why a server cannot be leased. */
function obstacleOf({ plan: { name, options }, server }: Started): string | undefined {
  if (typeof server.snapshot !== 'function')
    return `${name} cannot be leased, because its server has no method "snapshot"`;
  const mounts: unknown[] = Object.values(options['mounts'] ?? {});
  return mounts.some((mount) => 'disk' in Object(mount)) ? IN_MOUNT : undefined;
}

/** Leaves out what only the command's own server can have. */
function forCopies({ plan, hasOwnShared }: Started, network: string): ServerPlan {
  const omitted = ['disk', 'publish', ...(hasOwnShared ? [] : ['shared'])];
  const kept = Object.entries(plan.options).filter(([key]) => !omitted.includes(key));
  return { ...plan, options: { ...Object.fromEntries(kept), network } };
}
