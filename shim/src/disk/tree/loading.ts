/**
 * Thrown by an operation on the tree that needs a directory or an inode which is not in memory. The
 * operation has changed nothing. {@link whenLoaded} handles it.
 */
export class NotLoaded extends Error {
  override readonly name = 'NotLoaded';
  /** Reads what is missing. It then stays in memory until the disk is closed. */
  readonly load: () => Promise<void>;

  constructor(load: () => Promise<void>) {
    // Capturing a program's deep stack takes longer than most loads.
    const { stackTraceLimit } = Error;
    Reflect.set(Error, 'stackTraceLimit', 0);
    super('a part of the tree is not in memory: run the operation in whenLoaded()');
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    this.load = load;
  }
}

/**
 * Runs a synchronous operation on the tree, and runs it again after loading whatever it misses. The
 * operation must be safe to repeat up to its last lookup.
 *
 * @returns the operation's result, or a Promise of it if something had to be loaded
 * @throws DiskError EIO if the store cannot be read, and what the operation throws
 */
export function whenLoaded<T>(operation: () => T | Promise<T>): T | Promise<T> {
  try {
    return operation();
  } catch (error) {
    if (!(error instanceof NotLoaded)) throw error;
    return error.load().then(() => whenLoaded(operation));
  }
}
