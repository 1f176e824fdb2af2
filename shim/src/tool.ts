/**
 * The internals that the tool, the builder and the site may use. The package does not export this module, so
 * nothing here is promised to users.
 *
 * Some of it needs Node.js. A bundle gets only the lines whose names it imports; see
 * release/bundling/private-entry.ts.
 */
export { CHECKPOINT_CACHE } from './checkpoint-place.ts';
export { concatenate } from './concatenate.ts';
export { HTML_INSTEAD, isHtml } from './hosting.ts';
export { openRelay, type Relay } from './relay.ts';
export { fetchUrl } from './urls.ts';

export { withBallast } from './abi/ballast.ts';
export { componentSections, Reader } from './abi/component.ts';
export { CoreModule } from './abi/core-module.ts';
export { originIn, ORIGINS_SECTION, readOrigins, type CodeOrigin } from './abi/dwarf/origins.ts';
export { Symbolizer } from './abi/dwarf/symbolizer.ts';
export { name, section, unsigned } from './abi/wasm-encoder.ts';

export { summaryOf } from './common/errors.ts';
export { startsAsProgram } from './common/executable.ts';
export { placeKeys, resourceKeys } from './common/option-keys.ts';
export type { NativeAnswer, NativeRequest } from './common/protocol.ts';
export { readFileOfAnySize } from './common/read-file.ts';

export type { Block, BlockIndex } from './disk/archive/blocks.ts';
export { isCompressedResponse } from './disk/archive/compression.ts';
export { entriesOf, listArchive } from './disk/archive/list-archive.ts';

export type { Debugger } from './host/debugger.ts';
export { RealHost } from './host/real-host.ts';
export type { ScheduledThreads } from './host/scheduler.ts';

export { Batcher, splitBatch } from './net/outside/batches.ts';
export {
  numberIn,
  packetOf,
  packetOfNumber,
  packetType,
  parsePacket,
  Refusal,
  TLS_SUFFIX,
  type Packet,
} from './net/outside/wisp.ts';

export { enableFeatures, runtimeProblem } from './nodejs/engine.ts';
export { exitNow, exitOnUncaughtException, finish } from './nodejs/exit.ts';
export { allowsLinkTarget, nameProblem } from './nodejs/host-directory/names.ts';
export { connectTo, guardedConnector, type Connector } from './nodejs/outside/connect.ts';
export { Guard } from './nodejs/outside/guard.ts';
export { Bridges, type Ends } from './nodejs/publish/bridges.ts';
export { openPort, type ListeningPort } from './nodejs/publish/port.ts';
export type { OpenFlow } from './nodejs/publish/udp-flows.ts';
export { runtimeName } from './nodejs/runtime-name.ts';
export { resetSocket } from './nodejs/sockets.ts';
export { compileFile, storeCodeIn } from './nodejs/stored-code.ts';
export { startSpareThread } from './nodejs/threads.ts';

export { reuseWorkers } from './page/worker-pool.ts';
export { stackLock, takeTurn, watchPage } from './sharing/turn.ts';

export { loadTerminals } from './prompt/terminal/load.ts';
export { wordsOf } from './prompt/words.ts';

export { observerOf } from './server/observer.ts';
export { replaceFile } from './server/replace-file.ts';
export { decodeSnapshot } from './server/snapshot-file.ts';

export { fragmentOf, PAGE_EVENT, pathWithin, setHomePage } from './service-worker/home-pages.ts';
export { reloadPages } from './service-worker/reload.ts';
export { linkBelowSite } from './service-worker/root-paths.ts';
export { warn, watchWarnings } from './service-worker/warnings.ts';

export type { FileSource } from './sim/disk/on-demand.ts';
export { FILE_SYSTEMS, isFileSystem } from './sim/disk/choice.ts';
export { tryExt4 } from './sim/disk/verdict.ts';
export { formatDuration } from './sim/duration.ts';
export { isSkipped, type Expectation } from './sim/expectation.ts';
export { isFailureFile } from './sim/failure-file.ts';
export { REPORT_WIDTH, wrap } from './sim/layout.ts';
export { fittingJobs } from './sim/memory.ts';
export type { Life, Model } from './sim/model.ts';
export { replayCrashes, type DiskStates, type RecordedCrash } from './sim/native/crashes.ts';
export type { Landmark } from './sim/native/landmarks.ts';
export { defaultFaults, MOST_PROCESSORS } from './sim/options.ts';
export { Remarks } from './sim/remarks.ts';
export { counted } from './sim/report.ts';
export { faultKindsOf, hasFailed } from './sim/result.ts';
export { investigate, search, type RunRequest } from './sim/search.ts';
export { Watchdog } from './sim/watchdog.ts';

export {
  parseCluster,
  parseStart,
  pathOptions,
  type Authenticate,
  type Cluster,
  type ClusterNode,
  type NodePlan,
  type Start,
} from './stack/cluster.ts';
export { JsonFile } from './stack/document.ts';
export { injectFaults } from './stack/faults.ts';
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
} from './stack/forms.ts';
export { GitIgnores, isWithin, pathsUpTo } from './stack/git-ignores.ts';
export {
  forgetLostWork,
  forgetOnce,
  hasRunOnce,
  localDisks,
  runUnlessDone,
  withoutForeignWork,
  type JobDisks,
} from './stack/job-records.ts';
export {
  dependenciesOf,
  nodeAt,
  startOrder,
  withDependencies,
  type Ordered,
} from './stack/order.ts';
export { isForeign } from './common/package-name.ts';
export {
  asPackage,
  hasOption,
  hasOwnShared,
  importServer,
  load,
  type FoundPackage,
} from './stack/packages.ts';
export { withoutClusterSite } from './stack/job-inputs.ts';
export { pack, unpack } from './stack/packing.ts';
export {
  descriptionFor,
  expandDescription,
  loadPlan,
  serverError,
  type Loaded,
  type LoadOptions,
  type Plan,
} from './stack/plan.ts';
export { prepareServers } from './stack/prepare.ts';
export { ProgramSlot } from './stack/program-slot.ts';
export { spawnSeeded } from './stack/seed.ts';
export { serverStartOf, spawnServer, type ServerStart } from './stack/server-node.ts';
export { machineSource, type Source } from './stack/sources.ts';
export { RunningStack } from './stack/stack.ts';
export {
  noticeOf,
  RESTART_GRACE_MS,
  Supervisor,
  type Driver,
  type Launch,
  type Run,
} from './stack/supervisor.ts';
export { decodeText } from './stack/text.ts';
export { inNetwork } from './stack/up.ts';
export { expander, type ServerAddress } from './stack/variables.ts';

export type { ServerPlan } from './test-runners/configuration.ts';
export { clientVariables } from './test-runners/native-clients/environment.ts';
export { targetOf } from './test-runners/pool/environment.ts';
export {
  firstOptions,
  migrateAll,
  newTemplates,
  templatesOf,
  type Original,
} from './test-runners/pool/migrations.ts';
export { notify, takeNotices } from './test-runners/pool/notices.ts';
export { Pool, type Loan } from './test-runners/pool/pool.ts';
export { prepareQuickStart } from './test-runners/pool/quick-start.ts';
export { Reuse } from './test-runners/pool/reuse.ts';
export { GUARD_SWITCH, RULES_VARIABLE } from './test-runners/socket-rules.ts';
export { readSettings } from './test-runners/variables/settings.ts';
export { asWords, reportStrays } from './test-runners/variables/strays.ts';
export { printProminently, unusedWarning } from './test-runners/variables/unused.ts';
export { withOwnOptions } from './test-runners/own-options.ts';

export type { NativeCommand, NativeProcess, NativeStream } from './wasi/exec/native-process.ts';
export { mainModuleOf, type ModulePlace } from './wasi/processes/image.ts';
export { nodeFieldsOf } from './common/description.ts';
export { uncheckedFields } from './lenient-options.ts';
