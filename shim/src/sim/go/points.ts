/** The points of Go programs. sdk/go/std/runtime/simulator.go is the other end. */
import { replaceSlot } from '../../abi/backtraces.ts';
import { pointKind } from '../threads/points.ts';

const EVENT_MASK = 31;

const { read, write, atomic, libraryCall, lock, beforeSystemCall } = pointKind;

/** In the order of `GoEvent` in sdk/rewrite/go_switches.h. Those with a place can stall. */
const events = [
  { name: 'access', kind: read, place: 'before a read' },
  { name: 'access', kind: write, place: 'before a write' },
  { name: 'call', kind: atomic, place: 'before an atomic operation' },
  { name: 'call', kind: atomic, place: 'before a channel operation' },
  { name: 'call', kind: atomic, place: 'before a call of package sync' },
  { name: 'call', kind: atomic, place: 'before using a timer' },
  { name: 'call', kind: libraryCall, place: 'in the standard library' },
  { name: 'call', kind: beforeSystemCall, place: 'before a system call' },
  { name: 'lock', kind: lock, place: 'before taking a lock' },
  { name: 'unlock' },
  { name: 'yield' },
  { name: 'go', kind: atomic, place: 'after a go statement' },
  { name: 'start', kind: atomic, place: 'before it starts' },
  { name: 'exit' },
  { name: 'thread' },
  { name: 'stall' },
] as const;

/** A goroutine at a point. */
export interface GoPoint {
  readonly event: (typeof events)[number];
  /** Without a kind. */
  readonly site: number;
  /** That of an access or a lock. After a `go` statement, the new goroutine. */
  readonly address: number;
  readonly goroutine: number;
}

/** Turns on the points of an instance, if it is Go's. The listener returns whether to yield. */
export function listenToGoPoints(
  exports: WebAssembly.Exports,
  listener: (point: GoPoint) => boolean,
): void {
  const { memory } = exports;
  if (!(memory instanceof WebAssembly.Memory)) return;
  let words = new Int32Array();
  replaceSlot(exports, 'backtab:go-points', (record) => {
    if (words.length === 0) words = new Int32Array(memory.buffer);
    const at = record >>> 2;
    const [site = 0, address = 0, goroutine = 0] = [words[at], words[at + 1], words[at + 2]];
    const event = events[site & EVENT_MASK];
    return event && listener({ event, site: site & ~EVENT_MASK, address, goroutine }) ? 1 : 0;
  });
}
