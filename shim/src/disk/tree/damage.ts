import { DiskError } from '../error.ts';

/** Reads of a record that fails its check before it counts as damaged: the fault may be transient. */
export const READ_ATTEMPTS = 3;

/** The damage that has been found on a disk so far. The first makes the disk read-only. */
export class Damage {
  /** Each problem in a few words. */
  readonly found = new Set<string>();
  /** Called with {@link description} when the first problem is found. */
  onfound: ((description: string) => void) | undefined;
  /** Whether anything has been found. */
  exists = false;
  readonly #disk: string;

  /** @param disk - the disk's name */
  constructor(disk: string) {
    this.#disk = disk;
  }

  /** The first problem, and the number of others. */
  get summary(): string | undefined {
    const [first] = this.found;
    return this.found.size > 1 ? `${first} and ${this.found.size - 1} more` : first;
  }

  /** What is wrong and what to do, in one sentence. */
  get description(): string | undefined {
    if (!this.exists) return undefined;
    return `disk "${this.#disk}" is damaged (${this.summary}) and read-only; save the remaining files with "backtab disk export ${this.#disk}" and import them into a new disk`;
  }

  report(problem: string): void {
    this.found.add(problem);
    if (this.exists) return;
    this.exists = true;
    this.onfound?.(this.description ?? problem);
  }

  /** Runs a step of decoding. What is damaged is reported, and gives undefined. */
  tolerate<T>(step: () => T): T | undefined {
    const result = decoded(step);
    if (!(result instanceof DiskError)) return result;
    this.report(result.message);
    return undefined;
  }
}

/** The result of decoding a record, or the error that says that it is damaged. */
export function decoded<T>(step: () => T): T | DiskError {
  try {
    return step();
  } catch (error) {
    if (error instanceof DiskError && error.code === 'EIO') return error;
    throw error;
  }
}

/** The result of a read from a store. Its failure has a `cause`, unlike that of a damaged record. */
export async function reading<T>(disk: string, read: Promise<T>): Promise<T> {
  try {
    return await read;
  } catch (cause) {
    throw new DiskError('EIO', `disk "${disk}" could not be read`, { cause });
  }
}
