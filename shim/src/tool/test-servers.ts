/** What `backtab with` shares with `backtab/test`. It needs Node.js. */
export { uncheckedFields } from '../lenient-options.ts';
export { observerOf } from '../server/observer.ts';
export { memoryLimit } from '../sim/memory-limit.ts';
export type { ServerPlan } from '../test-runners/configuration.ts';
export { clientVariables } from '../test-runners/native-clients/environment.ts';
export { withOwnOptions } from '../test-runners/own-options.ts';
export { targetOf } from '../test-runners/pool/environment.ts';
export {
  firstOptions,
  migrateAll,
  newTemplates,
  templatesOf,
  type Original,
} from '../test-runners/pool/migrations.ts';
export { notify, takeNotices } from '../test-runners/pool/notices.ts';
export { Pool, type Loan } from '../test-runners/pool/pool.ts';
export { Reuse } from '../test-runners/pool/reuse.ts';
export { GUARD_SWITCH, RULES_VARIABLE } from '../test-runners/socket-rules.ts';
export { readSettings } from '../test-runners/variables/settings.ts';
export { asWords, reportStrays } from '../test-runners/variables/strays.ts';
export { printProminently, unusedWarning } from '../test-runners/variables/unused.ts';
