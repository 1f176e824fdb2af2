/** What a server's package asks of its node's worker, beyond running the program. */
import type { FrozenDisk } from '../../disk/frozen/format.ts';
import { freezeSettled } from '../../disk/frozen/settle.ts';
import { CopyOnWriteStore } from '../../disk/frozen/store.ts';
import type { Disk, Store } from '../../disk/index.ts';
import type { Host } from '../../host/host.ts';
import type { Stack } from '../../net/stack.ts';
import type { Connection } from '../../net/tcp/connection.ts';
import { DelayedWire } from '../../net/tcp/delayed-wire.ts';
import type { ClockStep, SteppedClock } from '../stepped-clock.ts';
import { keepDeadlines, type DeadlineFunctions } from './old-deadlines.ts';

/** What a server's package asks of its node. */
export type ServerRequest =
  /** Writes files and all dirty data. The answer has the root disk, if that is in memory. */
  | { readonly type: 'freeze'; readonly files: Readonly<Record<string, Uint8Array>> }
  /** The answer has the number of TCP connections that the node has ever had with others. */
  | { readonly type: 'count-contacts' }
  | { readonly type: 'read-clocks' }
  | { readonly type: 'step-clock'; readonly step: ClockStep & DeadlineFunctions }
  | { readonly type: 'drop-connections' }
  /** Closes the listeners of the published ports, but not their connections. */
  | { readonly type: 'stop-listening' }
  /** These call the methods of {@link ClientTap}. */
  | { readonly type: 'arm-tap'; readonly pattern: RegExp | undefined }
  | { readonly type: 'await-tap' | 'release-tap' | 'disarm-tap' }
  | { readonly type: 'latency'; readonly ms: number }
  | { readonly type: 'fill-disk'; readonly isFull: boolean };

/** The result of a request. */
export interface ServerAnswer {
  readonly frozen?: FrozenDisk | undefined;
  readonly contacts?: number;
  /** The result of the tap's method. */
  readonly isTripped?: boolean | undefined;
  /** The system's time, and the program's monotonic one. */
  readonly clocks?: { readonly systemMs: number; readonly monotonicMs: number };
  /** Whether the program has exited, which the node reports only when it has released everything. */
  readonly isEnding?: boolean;
}

/** Notices the requests that arrive at a node's published ports, before the program does. */
export interface ClientTap {
  /** Holds all requests back from now on, and searches them for a pattern. */
  arm(pattern: RegExp | undefined): void;
  /** Resolves to true when a request has arrived, or to false at the release. */
  firstRequest(): Promise<boolean>;
  /** Lets requests pass again. */
  release(): void;
  /** Also ends the search. Returns whether a client that has sent the pattern is still connected. */
  disarm(): boolean;
}

/** The parts of a node that has started. */
export interface ServerNode {
  /** Not the node's own, which is closed at its end. */
  readonly host: Host;
  readonly mounts: {
    /** The root comes first. */
    readonly all: readonly (
      | { readonly disk: Disk; readonly memory?: Store }
      | { readonly volume: unknown }
    )[];
    readonly disks: readonly Disk[];
    write(files: Readonly<Record<string, Uint8Array>>): Promise<void>;
  };
  readonly stack: Stack;
  readonly clock: SteppedClock;
  readonly publisher: { readonly tap: ClientTap; stopListening(): void } | undefined;
  readonly hasEnded: boolean;
}

const delayed = new WeakMap<Connection, DelayedWire>();

/** Carries out a request. */
export async function controlServer(
  node: ServerNode,
  request: ServerRequest,
): Promise<ServerAnswer> {
  const { mounts, stack } = node;
  switch (request.type) {
    case 'freeze':
      return { frozen: await freezeRoot(node, request.files) };
    case 'count-contacts':
      return { contacts: stack.clients.contacts };
    case 'read-clocks':
      return { clocks: { systemMs: node.host.systemTime(), monotonicMs: node.clock.now() } };
    case 'step-clock':
      node.clock.correction ??= keepDeadlines(node.clock, request.step);
      node.clock.step(request.step);
      // The threads that the step has woken run before those of the next request.
      await node.host.nextTask();
      break;
    case 'drop-connections':
      for (const connection of stack.clients.all()) connection.reset('ECONNRESET');
      break;
    case 'stop-listening':
      node.publisher?.stopListening();
      break;
    case 'arm-tap':
      node.publisher?.tap.arm(request.pattern);
      break;
    case 'await-tap':
      return { isTripped: await node.publisher?.tap.firstRequest() };
    case 'release-tap':
      node.publisher?.tap.release();
      break;
    case 'disarm-tap':
      return { isTripped: node.publisher?.tap.disarm() };
    case 'latency': {
      const delay = (connection: Connection): void => {
        const wire =
          delayed.get(connection) ?? connection.wrap((plain) => new DelayedWire(stack.host, plain));
        delayed.set(connection, wire);
        wire.delayMs = request.ms;
      };
      for (const connection of stack.clients.all()) {
        if (request.ms > 0 || delayed.has(connection)) delay(connection);
      }
      stack.clients.onaccept = request.ms > 0 ? delay : undefined;
      break;
    }
    case 'fill-disk':
      for (const disk of mounts.disks) disk.isFull = request.isFull;
      break;
  }
  return {};
}

/** Writes the root disk back. Resolves to its frozen form, unless it is a named disk. */
async function freezeRoot(
  { host, mounts, hasEnded }: ServerNode,
  files: Readonly<Record<string, Uint8Array>>,
): Promise<FrozenDisk | undefined> {
  const [root] = mounts.all;
  if (root === undefined || !('disk' in root)) return undefined;
  if (!hasEnded) {
    await mounts.write(files);
    await root.disk.flush();
  }
  if (root.memory === undefined) return undefined;
  return await (hasEnded ? freezeSettled(host, root.memory) : CopyOnWriteStore.freeze(root.memory));
}
