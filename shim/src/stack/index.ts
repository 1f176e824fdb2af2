/**
 * Starts a stack: the programs and server packages of a cluster file, in a page or in Node.js.
 *
 * @packageDocumentation
 */
export { up, type UpOptions } from './up.ts';
export type { Stack } from './stack.ts';
export type { RunOptions } from './local-driver.ts';
export type { NodeExit, NodeState } from './supervisor.ts';
export type { RunningServer, ServerPackage } from './packages.ts';
export { ClusterError } from './error.ts';

// What follows is for the command-line tool, the gallery and the page of a bundle.

/** @internal */
export {
  parseCluster,
  parseStart,
  pathOptions,
  type Authenticate,
  type Cluster,
  type ClusterNode,
  type Start,
} from './cluster.ts';
/** @internal */
export { summaryOf } from '../common/errors.ts';
/** @internal */
export { placeKeys, resourceKeys } from '../common/option-keys.ts';
/** @internal */
export { specifierOf } from '../common/package-name.ts';
/** @internal */
export { openRelay, type Relay } from '../relay.ts';
/** @internal */
export { JsonFile } from './document.ts';
/** @internal */
export { injectFaults } from './faults.ts';
/** @internal */
export {
  archiveMount,
  bindMount,
  diskMount,
  parsePort,
  pathPair,
  readPublication,
  temporaryMount,
  type Endpoint,
  type PathPair,
  type Publication,
} from './forms.ts';
/** @internal */
export { GitIgnores, isWithin, pathsUpTo } from './git-ignores.ts';
/** @internal */
export {
  forgetLostWork,
  forgetOnce,
  hasRunOnce,
  localDisks,
  runUnlessDone,
  withoutForeignWork,
  type JobDisks,
} from './job-records.ts';
/** @internal */
export { dependenciesOf, nodeAt, startOrder, withDependencies, type Ordered } from './order.ts';
/** @internal */
export { asPackage, importServer, load, type FoundPackage } from './packages.ts';
/** @internal */
export { pack, unpack } from './packing.ts';
/** @internal */
export {
  descriptionFor,
  expandDescription,
  loadPlan,
  serverError,
  type Loaded,
  type LoadOptions,
  type NodePlan,
  type Plan,
} from './plan.ts';
/** @internal */
export { prepareServers } from './prepare.ts';
/** @internal */
export { spawnSeeded } from './seed.ts';
/** @internal */
export { serverStartOf, spawnServer, type ServerNode, type ServerStart } from './server-node.ts';
/** @internal */
export { machineSource, type Source } from './sources.ts';
/** @internal */
export { RunningStack } from './stack.ts';
/** @internal */
export { noticeOf, Supervisor, type Driver, type Launch, type Run } from './supervisor.ts';
/** @internal */
export { decodeText } from './text.ts';
/** @internal */
export { inNetwork } from './up.ts';
/** @internal */
export { expander, type ServerAddress } from './variables.ts';
/** @internal */
export { fragmentOf, PAGE_EVENT, pathWithin, setHomePage } from '../service-worker/home-pages.ts';
/** @internal */
export { CHECKPOINT_CACHE } from '../checkpoint-place.ts';
