/**
 * Gives each test of Vitest, Jest or node:test fresh servers, with your migrations applied. The guide
 * "Databases in tests" has examples.
 *
 * @packageDocumentation
 */
export type { MigratedServer, TestServerOptions, TestServers } from './configuration.ts';
export { forJest } from './jest.ts';
export { forNodeTest } from './node-test.ts';
export { server, type TestServer } from './server.ts';
export { forVitest, type VitestPlugin } from './vitest.ts';

// For the pool, which is part of the tool.
/** @internal */
export { codeOf, errorWithOutput, messageOf } from '../common/errors.ts';
/** @internal */
export { handoverOf } from '../server/handover.ts';
/** @internal */
export { DEFAULT_TIMEOUT_MS } from '../server/options.ts';
/** @internal */
export { parseConfiguration, type Configuration, type ServerPlan } from './configuration.ts';
/** @internal */
export { LISTENING, onMessage, send } from './protocol.ts';
/** @internal */
export type { Lease, Numbered, Outcome, Request, ServerDescription } from './protocol.ts';
/** @internal */
export { observerOf, type Watch } from '../server/observer.ts';
/** @internal */
export { RULES_VARIABLE, type SocketRules } from './socket-rules.ts';
/** @internal */
export { ownServersOf } from './variables/own-servers.ts';
/** @internal */
export { describeSettings, readSettings, type Setting } from './variables/settings.ts';
/** @internal */
export {
  readTemplates,
  rivalsOf,
  variablesOf,
  type Target,
  type Templates,
} from './variables/variables.ts';
