import { ByteWriter } from '../../commit/bytes.ts';
import type { StoreOperation } from '../store.ts';
import {
  AREA_SIZE,
  areaOf,
  decodeHeader,
  encodeHeader,
  encodeRecord,
  HEADER_SIZE,
  type LogMark,
} from './format.ts';
import type { LogFile, LogPlace } from './log-place.ts';

/**
 * How long after it was made a file is sure to outlast a power loss, in seconds. Browsers note a new
 * file's name in a database of theirs, which they leave to the system to write.
 */
const SETTLING_SECONDS = 60;

const FILE_SIZE = HEADER_SIZE + 2 * AREA_SIZE;

/** What is left free at the end of an area for what makes room in a full store. */
const RESERVE = 512 << 10;

/** The log of a disk, in the hands of its owner. */
export class Log {
  readonly #file: LogFile;
  /** When the file was made, in seconds since 1970. */
  readonly #made: number;
  readonly #now: () => number;
  readonly #writer = new ByteWriter();
  /** What the next record belongs to. */
  #next: LogMark = { epoch: 0, generation: 0, sequence: 0 };
  /** Where it will lie. */
  #at = 0;

  private constructor(file: LogFile, made: number, now: () => number) {
    this.#file = file;
    this.#made = made;
    this.#now = now;
  }

  /**
   * Opens a disk's log; undefined where there can be none.
   *
   * @param now - milliseconds since 1970
   */
  static async open(place: LogPlace, disk: string, now: () => number): Promise<Log | undefined> {
    const file = await place.open(disk);
    if (file === undefined) return undefined;
    const seconds = Math.floor(now() / 1000);
    const header = new Uint8Array(HEADER_SIZE);
    file.read(header, { at: 0 });
    const made = decodeHeader(header);
    if (made !== undefined && made <= seconds) {
      fill(file);
      return new Log(file, made, now);
    }
    try {
      const fresh = new Uint8Array(HEADER_SIZE);
      fresh.set(encodeHeader(seconds));
      if (file.write(fresh, { at: 0 }) !== fresh.length) throw new Error('no space');
      fill(file);
      file.flush();
      return new Log(file, seconds, now);
    } catch {
      file.close();
      return undefined;
    }
  }

  /** Whether the file itself outlasts a power loss. */
  get isSettled(): boolean {
    return this.#now() / 1000 - this.#made >= SETTLING_SECONDS;
  }

  /** The mark of a store that lacks what comes from now on. */
  get mark(): LogMark {
    return this.#next;
  }

  /** The same if the other area is next. */
  get following(): LogMark {
    return { ...this.#next, generation: this.#next.generation + 1 };
  }

  /** Begins anew. What the file has is void once a store has the new mark. */
  reset(): void {
    const [epoch = 0] = crypto.getRandomValues(new Uint32Array(1));
    this.#next = { epoch, generation: 0, sequence: 0 };
    this.#at = areaOf(0);
  }

  /** Goes on in the other area. */
  turn(): void {
    this.#next = this.following;
    this.#at = areaOf(this.#next.generation);
  }

  /** How much of the present area is written, from 0 to 1. */
  get fill(): number {
    return (this.#at - areaOf(this.#next.generation)) / AREA_SIZE;
  }

  /**
   * Writes a transaction. Where it has failed, the next one takes its place.
   *
   * @param options.flush - whether it outlasts a power loss when this returns
   * @param options.last - whether it may take what is left free for the last
   * @returns whether there was room in the area and on the device
   */
  append(
    operations: readonly StoreOperation[],
    { flush, last }: { readonly flush: boolean; readonly last: boolean },
  ): boolean {
    const writer = this.#writer;
    writer.clear();
    encodeRecord(writer, this.#next, this.#at, operations);
    const end = areaOf(this.#next.generation) + AREA_SIZE - (last ? 0 : RESERVE);
    if (this.#at + writer.length > end) return false;
    const record = writer.view().subarray(0, writer.length);
    try {
      if (this.#file.write(record, { at: this.#at }) !== record.length) return false;
      if (flush) this.#file.flush();
    } catch {
      return false;
    }
    this.#at += record.length;
    this.#next = { ...this.#next, sequence: this.#next.sequence + 1 };
    return true;
  }

  /** Makes all that the file has outlast a power loss. */
  flush(): void {
    this.#file.flush();
  }

  close(): void {
    this.#file.close();
  }
}

/**
 * Gives a file its whole size, where there is space: a file that grows has to be noted in more places
 * with each flush.
 */
function fill(file: LogFile): void {
  try {
    const size = file.getSize();
    if (size < FILE_SIZE) file.write(new Uint8Array(FILE_SIZE - size), { at: size });
  } catch {
    // It grows as it is written then.
  }
}
