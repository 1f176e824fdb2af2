/** What pg_cron needs to work in a test. src/pg_cron_clock.c is the scheduler's side. */
import { sleep, type ClockRules, type Running } from 'backtab/server';
import { CLOCK } from './clock.ts';
import { inUserSession, type Login } from './protocol.ts';

/** The longest wait for the scheduler, or for jobs, which may need a lock that the test holds. */
const PATIENCE_MS = 10_000;

/**
 * The settings that make jobs run in the URL's database, with or without a password. They are undefined unless
 * pg_cron is preloaded.
 *
 * @param configuration - The user's arguments and settings as `NAME=VALUE`, and the text of their file.
 */
export function cronSettings(
  configuration: readonly string[],
  { database }: Login,
): Record<string, string> | undefined {
  const text = configuration.join('\n').replaceAll(/#.*/g, '');
  if (!/shared.preload.libraries.*\bpg_cron\b/i.test(text)) return undefined;
  return {
    ...(!/cron\.database.name/i.test(text) && { 'cron.database_name': database }),
    ...(!/cron\.host|unix.socket.directories/i.test(text) && { 'cron.host': '/tmp' }),
  };
}

/** The libraries that arguments preload, as a setting. */
export function preloadedBy(args: readonly string[] = []): Record<string, string> {
  const libraries = /shared.preload.libraries=(.*)/i.exec(args.join('\n'))?.[1];
  return libraries === undefined ? {} : { shared_preload_libraries: libraries };
}

/** The rules of a clock whose steps resolve when the jobs that were due have run. */
export function cronClock(login: Login): ClockRules {
  return {
    ...CLOCK,
    async around(running, step, method) {
      if (!(await announce(running, login, 'hold', 'held'))) {
        await announce(running, login, 'set');
        throw new Error(
          "the clock was not changed, because pg_cron's scheduler does not answer; check that the database in cron.database_name exists, and that no transaction has locked pg_cron's tables",
        );
      }
      await step();
      await announce(running, login, method, 'idle');
    },
  };
}

/** Resolves to whether the scheduler has answered in time. A step can end a session, so each has its own. */
async function announce(
  { connect }: Running,
  login: Login,
  phase: string,
  answer?: string,
): Promise<boolean> {
  let hasAnswered = false;
  const refusal = await inUserSession(connect, login, async (query) => {
    // A replica has no scheduler.
    const [isReplica] = await query(`SET backtab.cron_step = '${phase}'; SHOW in_hot_standby`);
    for (let waitedMs = 0; answer !== undefined && waitedMs < PATIENCE_MS;) {
      const [shown] = await query('SHOW backtab.cron_step');
      hasAnswered = isReplica === 'on' || shown === answer;
      if (hasAnswered) return;
      const pauseMs = 5 + waitedMs / 10;
      await sleep(pauseMs);
      waitedMs += pauseMs;
    }
  });
  if (refusal === undefined) return hasAnswered;
  throw new Error(`pg_cron cannot follow the clock without a connection: ${refusal.message}`);
}
