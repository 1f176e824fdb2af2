import { libraryScenarios } from './c-stores/libraries.ts';
import { transactionScenarios } from './c-stores/transactions.ts';
import { embeddedScenarios } from './embedded.ts';
import { etcdBootstrap } from './etcd-bootstrap.ts';
import { etcdScenarios } from './etcd.ts';
import { goScenarios } from './go-stores.ts';
import { postgresScenarios } from './postgres.ts';
import { raftdScenarios } from './raftd.ts';
import { redisScenarios } from './redis.ts';
import { sanitized } from './sanitized.ts';
import type { Scenario } from './scenario.ts';

/** All scenarios, the quickest first. */
export const scenarios: readonly Scenario[] = [
  ...embeddedScenarios,
  ...redisScenarios,
  ...goScenarios,
  ...transactionScenarios,
  ...libraryScenarios,
  ...postgresScenarios,
  etcdBootstrap,
  ...etcdScenarios,
  ...raftdScenarios,
  ...sanitized([...embeddedScenarios, ...redisScenarios, ...raftdScenarios]),
];
