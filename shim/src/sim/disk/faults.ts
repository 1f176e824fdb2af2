/** The family `disk`: which writes and syncs of a node fail, and how long syncs take. */
import { DiskError, NoRoomForAll } from '../../disk/index.ts';
import type { FaultPoint, Injection, Life, SimNode } from '../model.ts';
import type { Random } from '../random.ts';
import { pageEnd } from './contents.ts';

/** A write that a program asks for. */
export interface WriteRequest {
  readonly path: string;
  readonly fileSize: number;
  readonly offset: number;
  readonly length: number;
}

/** An fsync that is going to fail. */
export interface SyncFailure {
  readonly error: DiskError;
  readonly random: Random;
}

/** The faults of one disk, across the lives of its node. */
export class DiskFaults {
  readonly #node: SimNode;
  readonly #isExempt: boolean;
  readonly #syncMs: number;
  /** By kind. */
  readonly #points = new Map<string, FaultPoint>();
  /** While the disk is full, the number of writes that it is still going to refuse. */
  #full = { refusals: 0 };
  /** The shorter write that follows {@link NoRoomForAll}. */
  #granted: WriteRequest | undefined;

  /** @param isExempt - whether the disk is reliable */
  constructor(node: SimNode, isExempt: boolean) {
    this.#node = node;
    this.#isExempt = isExempt;
    this.#syncMs = node.random('disk').scale(0.05, 4);
  }

  /** @throws DiskError if the write fails, and NoRoomForAll if it is short */
  checkWrite(life: Life, request: WriteRequest): void {
    const { path, fileSize, offset, length } = request;
    const granted = this.#granted;
    this.#granted = undefined;
    if (granted?.path === path && granted.offset === offset && granted.length === length) return;

    const failing = this.#next('write-error', 'write');
    const short = length > 1 ? this.#next('short-write', 'write') : undefined;
    // Only new blocks need space.
    const allocated = pageEnd(fileSize) - offset;
    if (allocated < length) this.#fill(this.#next('disk-full', 'allocation', 2), path);

    let room = length;
    if (allocated < length && this.#full.refusals > 0) {
      this.#full.refusals--;
      room = Math.max(0, allocated);
    }
    if (short !== undefined) {
      const count = 1 + short.random.below(length - 1);
      short.describe(`a write to ${path} takes only ${count} of ${length} bytes`);
      room = Math.min(room, count);
    }
    if (failing === undefined && room === length) {
      life.diskErrors.succeeded('write', path, request);
      return;
    }
    const isShort = failing === undefined && room > 0;
    const rest = { offset: offset + room, length: length - room };
    life.diskErrors.failed('write', path, isShort ? rest : undefined);
    if (failing !== undefined) throw inject(failing, `a write to ${path}`);
    if (room === 0) throw new DiskError('ENOSPC', 'the simulated disk is full');
    this.#granted = { ...request, length: room };
    throw new NoRoomForAll(room);
  }

  /** Decides whether an fsync fails. */
  syncFailure(path: string): SyncFailure | undefined {
    const fault = this.#next('sync-error', 'sync');
    return fault && { error: inject(fault, `fsync of ${path}`), random: fault.random };
  }

  /** Resolves when the device has finished a sync, unless the life ends before. */
  awaitSync({ host }: Life, path: string): Promise<void> {
    const usualMs = this.#syncMs * (0.5 + this.#node.random('disk').fraction());
    const slow = this.#next('slow-sync', 'sync');
    return new Promise((resolve) => {
      const finish = (): void => void host.after(usualMs, resolve);
      if (slow === undefined) {
        finish();
        return;
      }
      const ms = Math.round(slow.random.scale(20, 10_000));
      slow.describe(`fsync of ${path} takes ${ms} ms`);
      this.#node.run.healAfter(ms, finish);
    });
  }

  /** The disk is full for some time. The refusals are limited for a program that retries at once. */
  #fill(fault: Injection | undefined, path: string): void {
    if (fault === undefined) return;
    const ms = Math.round(fault.random.scale(10, 10_000));
    const full = { refusals: Math.floor(fault.random.scale(1, 256)) };
    fault.describe(`the disk is full when ${path} grows, for ${ms} ms or ${full.refusals} writes`);
    this.#full = full;
    this.#node.run.healAfter(ms, () => (full.refusals = 0));
  }

  #next(kind: string, event: string, most = 4): Injection | undefined {
    if (this.#isExempt) return undefined;
    const point =
      this.#points.get(kind) ?? this.#node.faultPoint({ family: 'disk', kind, event, most });
    this.#points.set(kind, point);
    return point.next();
  }
}

function inject(fault: Injection, call: string): DiskError {
  const code = fault.random.pick(['EIO', 'ENOSPC'] as const);
  const message = `${call} fails with ${code}`;
  fault.describe(message);
  return new DiskError(code, message);
}
