/**
 * Turns a compiled program into a server package, such as `@backtab/redis`, for pages and Node.js. Start with
 * {@link defineServer}.
 *
 * @packageDocumentation
 */
export { defineServer, type Launcher } from './launcher.ts';
export type { Assets } from './assets.ts';
export type { ChangeRules, ClockRules, Kind, Recipe, Running, Saved } from './recipe.ts';
/** Only our own packages have these. @hidden */
export type { FullDiskRules } from './recipe.ts';
export type { Files, ServerOptions } from './options.ts';
export type { Server, ServerClock, ServerFaults, Snapshot, SnapshotSource } from './server.ts';
export type { ServerError, ServerErrorCode } from './errors.ts';
export type { PromptSession } from './prompt.ts';
export type { RunOptions, RunResult } from './run.ts';
export type { SimNode, SimOptions } from './sim-node.ts';
export type { FrozenDisk } from '../disk/frozen/format.ts';
export { absolute, type Storage } from './storage.ts';
export { closesEmptyConnection, converse, type Conversation } from './conversation.ts';
export { bytesOf, textOf } from './text.ts';
export { sleep } from './timers.ts';
export { JsonValue, type Reader } from '../json.ts';
/** The clients of our own packages check their arguments with these. @hidden */
export * as checks from './checks.ts';
/** Readers, which validate a package's options. */
export * as read from './readers.ts';
/** Functions for the bytes of protocols and archives. */
export * as binary from './binary.ts';
/** Reads the files that a user names in options, and installs an application's code. */
export * as userFiles from './user-files.ts';
