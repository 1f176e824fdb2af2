import { Trap } from './errors.ts';

const MAX_HANDLE = 2 ** 20 - 1;

/** What a dropped object may offer. */
interface Droppable {
  [Symbol.dispose]?(): void;
}

/**
 * The handle table of one component instance, for all resource types. As in the canonical ABI, a
 * handle is an index from 1 up, and the one that was freed last is used first.
 */
export class HandleTable {
  readonly #kindNames: readonly string[];
  // Parallel arrays instead of an object per slot: lookups are two loads and a comparison.
  readonly #objects: (Droppable | undefined)[] = [undefined];
  readonly #kinds: number[] = [-1];
  readonly #parents: number[] = [0];
  readonly #children: number[] = [0];
  readonly #free: number[] = [];

  /** @param kindNames - the WIT name of each resource kind, by its number. */
  constructor(kindNames: readonly string[]) {
    this.#kindNames = kindNames;
  }

  /** How many handles are alive. */
  get size(): number {
    return this.#objects.length - 1 - this.#free.length;
  }

  /**
   * Gives the guest a handle.
   *
   * @param object - what the handle stands for; disposed of when the handle is dropped.
   * @param kind - the number of its resource type.
   * @param parent - the handle that must outlive this one, or 0.
   */
  add(object: object, kind: number, parent: number): number {
    let handle = this.#free.pop();
    if (handle === undefined) {
      handle = this.#objects.length;
      if (handle > MAX_HANDLE)
        throw new Trap('the program holds too many handles; close unused files and sockets');
      this.#objects.push(object);
      this.#kinds.push(kind);
      this.#parents.push(parent);
      this.#children.push(0);
    } else {
      this.#objects[handle] = object;
      this.#kinds[handle] = kind;
      this.#parents[handle] = parent;
    }
    if (parent !== 0) this.#adjustChildren(parent, 1);
    return handle;
  }

  /**
   * The object behind a handle.
   *
   * @throws Trap when the handle is not alive or of another kind.
   */
  get(handle: number, kind: number): object {
    const object = this.#objects[handle];
    if (object === undefined || this.#kinds[handle] !== kind) {
      throw this.#wrongHandle(handle, kind);
    }
    return object;
  }

  /**
   * Ends a handle and disposes of its object.
   *
   * @throws Trap when the handle is not alive, of another kind, or has children.
   */
  drop(handle: number, kind: number): void {
    const object: Droppable = this.release(handle, kind);
    object[Symbol.dispose]?.();
  }

  /**
   * Ends a handle and returns its object, undisposed, for a host function that takes ownership.
   *
   * @throws Trap when the handle is not alive, of another kind, or has children.
   */
  release(handle: number, kind: number): object {
    const object = this.get(handle, kind);
    if (this.#children[handle] !== 0) throw new Trap('resource has children');
    this.#release(handle);
    return object;
  }

  /**
   * Takes an object out of the table, undisposed, for the table of another component. What depended on
   * it here no longer does.
   *
   * @throws Trap when the handle is not alive or of another kind.
   */
  take(handle: number, kind: number): object {
    const object = this.get(handle, kind);
    if (this.#children[handle] !== 0) {
      for (const [child, parent] of this.#parents.entries()) {
        if (parent === handle) this.#parents[child] = 0;
      }
      this.#children[handle] = 0;
    }
    this.#release(handle);
    return object;
  }

  /**
   * Drops everything, children before their parents; for the end of a program.
   *
   * @throws AggregateError with what disposals threw, after all were disposed of.
   */
  dropAll(): void {
    const errors: unknown[] = [];
    while (this.size > 0) {
      for (let handle = this.#objects.length - 1; handle > 0; handle--) {
        const object = this.#objects[handle];
        if (object === undefined || this.#children[handle] !== 0) continue;
        this.#release(handle);
        try {
          object[Symbol.dispose]?.();
        } catch (error) {
          errors.push(error);
        }
      }
    }
    if (errors.length > 0) throw new AggregateError(errors, 'resources were not disposed of');
  }

  #release(handle: number): void {
    const parent = this.#parents[handle] ?? 0;
    if (parent !== 0) this.#adjustChildren(parent, -1);
    this.#objects[handle] = undefined;
    this.#free.push(handle);
  }

  #adjustChildren(handle: number, by: number): void {
    this.#children[handle] = (this.#children[handle] ?? 0) + by;
  }

  #wrongHandle(handle: number, kind: number): Trap {
    const wanted = this.#kindNames[kind] ?? 'resource';
    if (this.#objects[handle] === undefined) {
      return new Trap(`unknown ${wanted} handle ${handle}`);
    }
    const found = this.#kindNames[this.#kinds[handle] ?? -1] ?? 'resource';
    return new Trap(`handle ${handle} is of kind ${found}, not ${wanted}`);
  }
}
