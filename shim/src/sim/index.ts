/**
 * Deterministic simulation, in Node.js and in pages. It runs programs in one thread in virtual time,
 * injects faults, and replays any run from its seed.
 *
 * @packageDocumentation
 */
export { simulation, SimulationFailure, type Simulation } from './simulation.ts';
export type { SimFileSystem } from './disk/choice.ts';
export type { Ext4Verdict } from './disk/verdict.ts';
export { SimulationError } from './error.ts';
export { faultFamilies, type FaultFamily } from './fault-families.ts';
export type { SimMount, SimNodeOptions, SimulationOptions } from './options.ts';
export type { ReadFiles, RunOptions } from './run-options.ts';
export type {
  ChildCrash,
  FailedRun,
  Failure,
  Fault,
  FaultPlace,
  Restart,
  RunResult,
  ScriptedFault,
  SimEvent,
  ThreadStack,
} from './result.ts';
export type { Finding, SearchOptions, SearchProgress, SearchResult } from './search.ts';
export type { World } from './workload.ts';
export type { SimConnection } from './connection.ts';
export type { ExplicitFaults } from './explicit-faults.ts';
export { OperationHistory, type PendingOperation } from './history/history.ts';
export {
  keyValueModel,
  type KeyValue,
  type KeyValueInput,
  type KeyValueOutput,
} from './history/key-value.ts';
export {
  checkLinearizability,
  type Linearizability,
  type Operation,
  type SequentialModel,
} from './history/linearizability.ts';
export { parseHistory } from './history/parse.ts';
export { readFailureFile, type FailureFile } from './failure-file.ts';
export { formatRemarks, formatReport, formatSummary } from './report.ts';
export { formatJUnit, type JUnitOptions } from './junit.ts';
export type { CodeCoverage } from './profiles.ts';
export type { RepeatedCrash, RepeatedRestart } from './remarks.ts';
