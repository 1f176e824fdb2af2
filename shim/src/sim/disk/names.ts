/**
 * The changes of directories that are not durable yet. Each is atomic. Those of one directory reach the
 * device in order: POSIX does not promise that, but ext4 and XFS do it, and Redis and LevelDB need it.
 */
import type { Random } from '../random.ts';
import type { FileNode } from './node.ts';

/** Beyond this many, the older half of the changes is written back. */
const MAX_CHANGES = 1024;

/** What a name stands for before and after a change; undefined is nothing. */
export interface Binding {
  readonly directory: FileNode;
  readonly name: string;
  readonly before?: FileNode | undefined;
  readonly after?: FileNode | undefined;
}

interface NameChange {
  readonly number: number;
  /** Such as `rename /a to /b`. */
  readonly text: string;
  readonly bindings: readonly Binding[];
  /** The inode numbers of the directories whose entries it changes, and the nodes of those entries. */
  readonly keys: readonly (number | FileNode)[];
}

/** The unsynced changes of one disk's directories. */
export class Names {
  /** The mark behind the latest change that the device has. */
  storedMark = 0;
  #changes: NameChange[] = [];

  /** The number of the oldest change that the device lacks. */
  get firstUnsynced(): number {
    return this.#changes[0]?.number ?? Infinity;
  }

  /** The unsynced changes from a mark on, in words. */
  unsyncedSince(mark: number): string[] {
    return this.#changes.filter(({ number }) => number >= mark).map(({ text }) => text);
  }

  add(number: number, text: string, bindings: readonly Binding[]): void {
    const keys = bindings.flatMap(({ directory, before, after }) =>
      [directory.inode.ino, before, after].filter((key) => key !== undefined),
    );
    const count = this.#changes.push({ number, text, bindings, keys });
    if (count > MAX_CHANGES) this.#store((_, index) => index < count >> 1);
  }

  /**
   * Makes changes before a mark durable.
   *
   * @param directory - only those of its entries and of its own name; by default all
   */
  writeBack(mark: number, directory?: FileNode): void {
    const concerns = ({ bindings }: NameChange): boolean =>
      directory === undefined ||
      bindings.some((each) => each.directory === directory || each.after === directory);
    this.#store((change) => change.number < mark && concerns(change));
  }

  /** Writes the changes that are to survive a power loss. */
  keepSome(random: Random): void {
    const all = this.#changes.length;
    const some = all - Math.floor(random.scale(1, all + 1));
    this.#store(
      random.pick<(change: NameChange, index: number) => boolean>([
        () => true,
        () => false,
        (_, index) => index < some,
        (_, index) => index === some,
        (_, index) => index === all - 1,
        (_, index) => index !== some,
        () => random.chance(0.5),
      ]),
    );
  }

  /** Drops the unsynced changes, and returns them in words. */
  undo(): string[] {
    const lost = this.unsyncedSince(0);
    this.#changes = [];
    return lost;
  }

  /** Returns a function that gives a directory's entries as a program sees them now. */
  current(): (directory: FileNode) => ReadonlyMap<string, FileNode> {
    const changed = new Map<FileNode, Map<string, FileNode>>();
    for (const binding of this.#changes.flatMap(({ bindings }) => bindings)) {
      const names = changed.get(binding.directory) ?? new Map(binding.directory.storedNames);
      changed.set(binding.directory, names);
      bind(names, binding);
    }
    return (directory) => changed.get(directory) ?? directory.storedNames;
  }

  /**
   * Writes the chosen changes to the device, with the earlier ones that they depend on: those of the
   * same directories, of the same files, and of the names of their directories.
   */
  #store(isChosen: (change: NameChange, index: number) => boolean): void {
    const stored = new Set<NameChange>();
    const needed = new Set<number | FileNode>();
    let needsAll = false;
    for (const [index, change] of [...this.#changes.entries()].reverse()) {
      const { keys, bindings } = change;
      if (!needsAll && !isChosen(change, index) && !keys.some((key) => needed.has(key))) continue;
      stored.add(change);
      for (const key of keys) needed.add(key);
      for (const { directory } of bindings) needed.add(directory);
      // Otherwise a directory could be removed with files in it, or moved into itself.
      needsAll ||= bindings.some(({ before }) => before?.inode.type === 'directory');
    }
    for (const { number, bindings } of [...stored].reverse()) {
      this.storedMark = Math.max(this.storedMark, number + 1);
      for (const binding of bindings) bind(binding.directory.storedNames, binding);
    }
    this.#changes = this.#changes.filter((change) => !stored.has(change));
  }
}

function bind(names: Map<string, FileNode>, { name, after }: Binding): void {
  if (after === undefined) names.delete(name);
  else names.set(name, after);
}
