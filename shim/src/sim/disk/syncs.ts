import { DiskError, type Syncable } from '../../disk/index.ts';
import { takeSyncRange } from '../kernel-requests.ts';
import type { Life } from '../model.ts';
import type { PageRange } from './contents.ts';
import type { DiskFaults, SyncFailure } from './faults.ts';
import type { FileSystem } from './file-system.ts';
import type { FileNode } from './node.ts';

/** What the parts of a disk that is mounted for one life share. */
export interface MountParts {
  readonly life: Life;
  readonly fileSystem: FileSystem;
  readonly faults: DiskFaults;
  /** The files that have been changed through a shared mapping. */
  readonly mapped: WeakSet<FileNode>;
}

/** `sync` and `syncfs`. They do not fail, because `sync` could not report it. */
export function syncFileSystem(parts: MountParts): Promise<void> {
  const { fileSystem, life } = parts;
  takeSyncRange(life.host);
  return runSync(parts, `all of ${fileSystem.pathOf(fileSystem.root)}`, fileSystem.beginSync());
}

/** `fsync` through one open file description. */
export class OpenFile implements Syncable {
  readonly afterWrite: Syncable = {
    sync: () =>
      this.#sync(this.#parts.life.node.run.setup.rules < 2 ? undefined : this.#node.data.lastWrite),
  };
  readonly #parts: MountParts;
  readonly #node: FileNode;
  /** As on Linux, each description that is open when a write-back fails is told once. */
  #reportedErrors: number;

  constructor(parts: MountParts, node: FileNode) {
    this.#parts = parts;
    this.#node = node;
    this.#reportedErrors = node.data.errors;
  }

  sync(isDataOnly?: boolean): Promise<void> {
    const { life } = this.#parts;
    const range = takeSyncRange(life.host);
    if (range === undefined) life.ondiskcall?.('sync');
    return this.#sync(range, isDataOnly);
  }

  #sync(range: PageRange | undefined, isDataOnly = false): Promise<void> {
    const { life, fileSystem, faults } = this.#parts;
    const node = this.#node;
    const path = fileSystem.pathOf(node);
    const failure = faults.syncFailure(path);
    if (failure === undefined) life.diskErrors.succeeded('sync', path);
    const isDirectory = node.inode.type === 'directory';
    // An fsync does not cover what is written while it waits.
    const { mark } = fileSystem.order;
    const commits = fileSystem.journal?.isCommittedBy(node, isDataOnly) === true;
    const reported = this.#reportedErrors;
    const what = range ? `${path} from ${range.begin} to ${range.end}` : path;
    return runSync(this.#parts, what, () => {
      // A file whose write-back fails still gets its size.
      if (commits && (failure === undefined || !isDirectory)) fileSystem.journal?.commit(mark);
      if (failure !== undefined) this.#fail(mark, range, failure);
      else if (isDirectory) fileSystem.names.writeBack(mark, node);
      else fileSystem.writeBack(node, mark, range);
      if (failure === undefined && node.data.errors === reported) return;
      this.#reportedErrors = node.data.errors;
      life.diskErrors.failed('sync', path);
      throw failure?.error ?? new DiskError('EIO', `a write-back of ${path} has failed`);
    });
  }

  #fail(mark: number, range: PageRange | undefined, { random }: SyncFailure): void {
    const { life, fileSystem, mapped } = this.#parts;
    const node = this.#node;
    // The kernel finds stores by comparing, so it would miss those that repeat the forgotten bytes.
    if (node.inode.type !== 'file' || mapped.has(node)) return;
    node.data.errors++;
    const pages = node.data.failWriteBack(mark, range, random);
    if (pages === 0) return;
    const isEvicted = random.chance(0.5);
    if (isEvicted) node.data.evict();
    const fate = isEvicted ? 'dropped from the cache' : 'marked clean';
    life.node.record('disk', `unwritten pages of ${fileSystem.pathOf(node)} are ${fate}: ${pages}`);
  }
}

async function runSync(parts: MountParts, what: string, complete: () => void): Promise<void> {
  const { life, faults } = parts;
  life.node.record('sync', what);
  const waiting = faults.awaitSync(life, what);
  if (life.crashPoint('sync')) return;
  await waiting;
  if (life.signal.aborted) return;
  complete();
  life.crashPoint('end of a sync');
}
