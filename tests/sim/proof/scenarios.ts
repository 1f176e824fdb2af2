import { embeddedScenarios } from './embedded.ts';
import { etcdScenarios } from './etcd.ts';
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
  ...etcdScenarios,
  ...raftdScenarios,
  ...sanitized([...embeddedScenarios, ...redisScenarios, ...raftdScenarios]),
];
