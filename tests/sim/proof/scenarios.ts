import { embeddedScenarios } from './embedded.ts';
import { postgresScenarios } from './postgres.ts';
import { raftdScenarios } from './raftd.ts';
import { redisScenarios } from './redis.ts';
import { sanitized } from './sanitized.ts';
import type { Scenario } from './scenario.ts';

/** All scenarios, the quickest first. */
export const scenarios: readonly Scenario[] = [
  ...embeddedScenarios,
  ...redisScenarios,
  ...postgresScenarios,
  ...raftdScenarios,
  ...sanitized([...embeddedScenarios, ...redisScenarios, ...raftdScenarios]),
];
