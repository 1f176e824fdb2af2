/**
 * Node's own versions of the globals that test runners replace or leave out. release/bundling/node-bundle.ts makes
 * the builds for Node.js use each export in place of the global of the same name.
 *
 * Jest runs modules in a realm of its own. Under jsdom, that has no streams, its timers are numbers, and
 * the buffers that workers send are not instances of its classes. Fake timers would stop a network.
 */
import { Buffer } from 'node:buffer';
import { URL as NodeUrl } from 'node:url';
import { runInThisContext } from 'node:vm';
import { unfaked } from '../host/unfaked.ts';
import { realTimers } from './real-timers.ts';

export { atob, Blob, btoa, Buffer } from 'node:buffer';
export { performance } from 'node:perf_hooks';
export {
  ByteLengthQueuingStrategy,
  CompressionStream,
  CountQueuingStrategy,
  DecompressionStream,
  ReadableStream,
  TransformStream,
  WritableStream,
} from 'node:stream/web';
export { URLSearchParams } from 'node:url';
export { TextDecoder, TextEncoder } from 'node:util';
export { BroadcastChannel, MessageChannel } from 'node:worker_threads';

/** Node's URL. The URLs that a test passes count as instances, also if they are jsdom's. */
export class URL extends NodeUrl {
  static override [Symbol.hasInstance](value: unknown): boolean {
    return Object.prototype.toString.call(value) === '[object URL]';
  }
}

/** The global object outside a test's realm, for what no module exports. */
// cast: the value of that expression.
export const mainRealm = runInThisContext('globalThis') as typeof globalThis;

export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate } = realTimers;
export const queueMicrotask = unfaked('queueMicrotask', mainRealm.queueMicrotask);

// Vitest replaces these two in the main realm too.
// cast: Buffer extends it.
export const Uint8Array = Object.getPrototypeOf(Buffer) as Uint8ArrayConstructor;
// cast: the class of a typed array's buffer.
export const ArrayBuffer = new Uint8Array().buffer.constructor as ArrayBufferConstructor;
