/** A process's handles of the page's objects. `fork` copies them as it copies file descriptors. */
import { Trap } from '../../abi/errors.ts';
import { SharedHandleTable } from '../../abi/shared-handles.ts';

/** One object, for all processes that have a handle of it. */
interface Entry {
  readonly object: object;
  readonly kind: number;
  /** How many processes have the handle. */
  holders: number;
  /** Whether a process has passed the object to the page as an `own`. */
  isGivenAway: boolean;
}

/** The handles of one address space. The page cannot lend any, because it calls no exports. */
export class ProcessHandles extends SharedHandleTable {
  /** By handle. */
  #entries: (Entry | undefined)[] = [undefined];
  #unused: number[] = [];
  /** The handles that the arguments of the latest call have lent. */
  readonly #lent = new Set<number>();
  readonly #ondropped: (object: object, kind: number) => void;

  /** @param ondropped - Takes an object of which no process has a handle any more. */
  constructor(ondropped: (object: object, kind: number) => void) {
    super([]);
    this.#ondropped = ondropped;
  }

  /** The handles of a child. */
  fork(): ProcessHandles {
    const child = new ProcessHandles(this.#ondropped);
    child.#entries = [...this.#entries];
    child.#unused = [...this.#unused];
    for (const entry of this.#entries) if (entry !== undefined) entry.holders++;
    return child;
  }

  /** Must precede the lifting of a call's arguments. */
  beginCall(): void {
    this.#lent.clear();
  }

  override add(object: object, kind: number): number {
    const handle = this.#unused.pop() ?? this.#entries.length;
    this.#entries[handle] = { object, kind, holders: 1, isGivenAway: false };
    return handle;
  }

  override lend(handle: number, kind: number): object {
    const { object, isGivenAway } = this.#entry(handle, kind);
    if (isGivenAway) throw new Trap(`another process has given away the resource ${handle}`);
    this.#lent.add(handle);
    return object;
  }

  override take(handle: number, kind: number): object {
    if (this.#lent.has(handle))
      throw new Trap(`handle ${handle} was given away while a call borrows it`);
    const object = this.lend(handle, kind);
    this.#entry(handle, kind).isGivenAway = true;
    this.drop(handle, kind);
    return object;
  }

  override drop(handle: number, kind: number): void {
    const entry = this.#entry(handle, kind);
    this.#entries[handle] = undefined;
    this.#unused.push(handle);
    if (--entry.holders === 0 && !entry.isGivenAway) this.#ondropped(entry.object, kind);
  }

  override dropAll(): void {
    for (const [handle, entry] of this.#entries.entries()) {
      if (entry !== undefined) this.drop(handle, entry.kind);
    }
  }

  #entry(handle: number, kind: number): Entry {
    const entry = this.#entries[handle];
    if (entry?.kind !== kind) throw new Trap(`unknown resource handle ${handle}`);
    return entry;
  }
}
