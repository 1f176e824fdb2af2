/**
 * Validates descriptions of nodes and faults, for tools that read them from files or pass them to
 * pages. The generic readers let a tool add its own fields.
 *
 * @packageDocumentation
 */
export {
  boolean,
  integer,
  JsonError,
  JsonValue,
  list,
  message,
  object,
  oneOf,
  optional,
  string,
  without,
  type JsonPath,
  type Message,
  type Reader,
} from '../json.ts';
export {
  destination,
  isName,
  name,
  namedDisksOf,
  nodeFields,
  nodeFieldsOf,
  readNode,
  type NodeDescription,
} from '../common/description.ts';
/** @internal */
export { startsAsProgram } from '../common/executable.ts';
export { faultFields, type FaultList } from '../common/fault-list.ts';
export { processList } from '../common/process-questions.ts';
export { signalNames } from '../common/signals.ts';
export { nativeNatsServer } from '../common/nats-options.ts';
/** @internal */
export { isCompressedResponse } from '../disk/archive/compression.ts';
export { hideCredentials } from '../urls.ts';
/** @internal */
export { fetchUrl } from '../urls.ts';
/** @internal */
export { Batcher, splitBatch } from '../net/outside/batches.ts';
/** @internal */
export {
  numberIn,
  packetOf,
  packetOfNumber,
  packetType,
  parsePacket,
  type Packet,
} from '../net/outside/wisp.ts';
/** @internal */
export { concatenate } from '../concatenate.ts';
/** @internal */
export { RealHost } from '../host/real-host.ts';
/** @internal */
export { allowsLinkTarget, nameProblem } from './host-directory/names.ts';
/** @internal */
export { entriesOf, listArchive } from '../disk/archive/list-archive.ts';
/** @internal */
export type { Block, BlockIndex } from '../disk/archive/blocks.ts';
/** @internal */
export { decodeSnapshot } from '../server/snapshot-file.ts';
/** @internal */
export { withBallast } from '../abi/ballast.ts';
/** @internal */
export { mainModuleOf, type ModulePlace } from '../wasi/processes/image.ts';
