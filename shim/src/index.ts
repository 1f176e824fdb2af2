/**
 * Runs WASI 0.2 programs in a browser tab, with their files in IndexedDB and their sockets on a
 * virtual network between tabs.
 *
 * @packageDocumentation
 */
export { spawn, type ExitStatus, type Node } from './page/spawn.ts';
export { ComponentError, type Remote } from './page/remote.ts';
export type { Imports } from './page/import-types.ts';
export type { BinaryData } from './bytes.ts';
export { browserProblem } from './abi/browser-problem.ts';
export { DEFAULT_NETWORK } from './common/description.ts';
export type { ConsoleOptions, SpawnOptions } from './page/options.ts';
export type { PublishedPort, PublishOptions } from './page/publish.ts';
export type { SignalName } from './common/signals.ts';
export type { CarrierChoice, CarrierName } from './common/carriers.ts';
export type { NatsOptions } from './net/carrier/nats/options.ts';
export { network, type Network, type NetworkOptions } from './page/network.ts';
export { listNetworks } from './page/list-networks.ts';
export type { SiteOptions } from './page/site.ts';
export type {
  DirectSocket,
  TCPServerSocket,
  TCPServerSocketOpenInfo,
  TCPServerSocketOptions,
  TCPSocket,
  TCPSocketOpenInfo,
  TCPSocketOptions,
  UDPMessage,
  UDPSocket,
  UDPSocketOpenInfo,
  UDPSocketOptions,
} from './net/direct-sockets/direct-sockets.ts';
export type { NodeInfo, StackInfo } from './net/directory/inspection.ts';
export type { ProcessInfo } from './wasi/process-info.ts';
export type { Counters } from './net/counters.ts';
export type { NetError } from './net/errors.ts';
export type { Policy } from './net/policy.ts';
export { listDisks, openDisk } from './page/named-disk.ts';
export { makeImage } from './disk/archive/make-image.ts';
export type { InodeType } from './disk/index.ts';
export type { ImportOptions } from './disk/tar/import-tar.ts';
export type { DiskData, DiskEntry, DiskSummary, DiskUsage, NamedDisk } from './page/named-disk.ts';
export { DiskError } from './disk/error.ts';
export type { Errno } from './disk/error.ts';
export { Faults } from './page/faults.ts';
export type { StoreFaults } from './disk/index.ts';
export { tracePackages } from './wasi/trace-packages.ts';
/** @internal Server packages of version 0.1 import it. */
export { frozenDisks } from './page/frozen-disks.ts';
/** @internal Server packages of version 0.1 import it. */
export { ServerSlot } from './page/server-slot.ts';
export type { AdaptedProgram } from './wasi/program.ts';
