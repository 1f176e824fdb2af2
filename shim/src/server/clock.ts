/** How a test changes the time that a server's program sees. */
import { JsonValue } from '../json.ts';
import type { Recipe } from './recipe.ts';
import type { Supervisor } from './supervisor.ts';

/** Microseconds since 1970 are exact in a number until 2255. */
const LATEST_MS = Date.UTC(2200, 0) - 1;

/** The monotonic clock must stay below the instants that never come, and memcached counts 136 years. */
const LONGEST_UPTIME_MS = 100 * 365.25 * 86_400_000;

const ISO = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?)?$/i;

/** Reads the argument of `clock.set`, and returns milliseconds since 1970. */
export function readTime(time: unknown): number {
  const value = new JsonValue(time, ['time']);
  // Not instanceof: test runners and fake timers have their own Date.
  if (Object.prototype.toString.call(time) === '[object Date]') {
    if (Number.isNaN(Number(time))) throw value.error('the Date is invalid');
    return Number(time);
  }
  const ms = typeof time === 'string' ? parseIso(time) : time;
  if (typeof ms === 'number' && Number.isFinite(ms)) return ms;
  throw value.wrong('a Date, milliseconds since 1970, or an ISO time such as 2020-01-31T12:00:00Z');
}

/** Reads the argument of `clock.advance`. */
export function readDuration(ms: unknown): number {
  if (typeof ms === 'number' && Number.isFinite(ms) && ms >= 0) return ms;
  throw new JsonValue(ms, ['ms']).wrong('0 or more milliseconds (clock.set goes back)');
}

/** `Date.parse` guesses at other text, differently in each engine, and takes 30 February for a day of March. */
function parseIso(text: string): number {
  const [, day = '', time, zone = ''] = ISO.exec(text.toUpperCase()) ?? [];
  const midnight = new Date(day);
  if (Number.isNaN(Number(midnight)) || !midnight.toISOString().startsWith(day)) return NaN;
  if (time === undefined) return Number(midnight);
  const offset = zone.length < 3 ? zone : `${zone.slice(0, 3)}:${zone.slice(3).slice(-2) || '00'}`;
  return Date.parse(`${day}T${time}${offset}`);
}

/**
 * Resolves when the program sees another time.
 *
 * @param choose - Returns the new time, given the server's present one.
 */
export async function moveClock(
  supervisor: Supervisor,
  { title, clock: rules = {} }: Recipe,
  method: 'set' | 'advance',
  choose: (nowMs: number) => number,
): Promise<void> {
  const { slot } = supervisor;
  // This thread's clock may be a fake one.
  const reading = slot.request({ type: 'read-clocks' });
  const { clocks } = await supervisor.inTime('setting the clock', reading);
  if (clocks === undefined) throw new Error("the server's worker has not told its time");
  const nowMs = clocks.systemMs + supervisor.clockOffsetMs;
  const timeMs = choose(nowMs);
  const argument = new JsonValue(timeMs, [method === 'set' ? 'time' : 'ms']);
  const { latestMs = LATEST_MS, waits, timers } = rules;
  if (timeMs < 0 || timeMs > latestMs) {
    const range = `between 1970 and ${new Date(latestMs).toISOString()}`;
    throw argument.error(`the clock of ${title} must stay ${range}`);
  }
  const monotonicStepMs = Math.max(0, rules.monotonicStepMs?.(timeMs - nowMs) ?? 0);
  if (clocks.monotonicMs + monotonicStepMs > LONGEST_UPTIME_MS)
    throw argument.error(`${title} can go forward by only 100 years in all; restore it first`);
  supervisor.touch();
  const offsetMs = timeMs - clocks.systemMs;
  const step = async (): Promise<void> => {
    await slot.request({ type: 'step-clock', step: { offsetMs, monotonicStepMs, waits, timers } });
    supervisor.clockOffsetMs = offsetMs;
  };
  const stepping = rules.around?.(supervisor.running, step, method) ?? step();
  await supervisor.inTime('setting the clock', stepping);
}
