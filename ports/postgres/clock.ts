import type { ClockRules } from 'backtab/server';

const DAY_MS = 86_400_000;

/** How PostgreSQL follows `server.clock`. */
export const CLOCK: ClockRules = {
  // A backend keeps its alarm set for an earlier timeout, and counts on it to ring by the wall clock.
  monotonicStepMs: (stepMs) => Math.min(stepMs, DAY_MS),
  waits: ['pg_sleep', 'handle_sig_alarm'],
};
