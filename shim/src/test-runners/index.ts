/**
 * Gives each test of Vitest, Jest or node:test fresh servers, with your migrations applied. The guide
 * "Databases in tests" has examples.
 *
 * @packageDocumentation
 */
export type { TestServerOptions, TestServers } from './configuration.ts';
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
export type { Answer, Lease, Numbered, Request, ServerDescription } from './protocol.ts';
