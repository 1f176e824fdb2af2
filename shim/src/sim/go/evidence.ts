import type { ThreadStack } from '../result.ts';
import { shortened } from '../stacks.ts';
import { fromLastCall, goroutinesIn, isActive, processIn, type Goroutine } from './goroutines.ts';
import { LastWords } from './last-words.ts';

type Stack = Omit<ThreadStack, 'node'>;

/** The goroutines of each process. */
type Snapshot = readonly (readonly [process: number, goroutines: readonly Goroutine[]])[];

/** What a report can say of the Go processes in one life of a node. */
export class GoEvidence {
  readonly lastWords = new LastWords();
  /** With the last process that has ended in each. The kernel uses instances again. */
  readonly #instances = new Map<WebAssembly.Exports, number>();
  #atExit: Snapshot | undefined;

  attach(exports: WebAssembly.Exports): void {
    this.#instances.set(exports, 0);
  }

  /** Call it before the process's memory is freed. */
  noteEnd(process: number, isFirst: boolean): void {
    for (const exports of this.#live().filter((each) => processIn(each) === process)) {
      this.#instances.set(exports, process);
      if (isFirst) this.#atExit = [[process, goroutinesIn(exports)]];
    }
  }

  /** Whether the threads of a process are Go's, and so say nothing about its goroutines. */
  has(process: number): boolean {
    return [...this.#instances.keys()].some((exports) => processIn(exports) === process);
  }

  /** After an exit, only the goroutine that has caused it, unless the cause is a hang. */
  stacks(hasExited: boolean): Stack[] {
    const isHang = /deadlock!|test timed out/.test(this.lastWords.causeOf(2) ?? '');
    const now = this.#now();
    // `exec` looks like an end, too.
    if (this.#atExit?.every(([ended]) => now.every(([id]) => id !== ended)) !== true)
      return grouped(now);
    if (isHang || !hasExited) return grouped(this.#atExit);
    const isCause = ({ state, frames }: Goroutine): boolean =>
      state === 'running' && !frames.at(-1)?.includes('_testmain.go');
    return grouped(this.#atExit.map(([process, all]) => [process, all.filter(isCause)]));
  }

  /** The goroutines that run or are in a system call now, or else all. */
  position(): Stack[] {
    return grouped(
      this.#now().map(([process, all]) => [
        process,
        (all.some(isActive) ? all.filter(isActive) : all).map((each) => ({
          ...each,
          frames: fromLastCall(each.frames),
        })),
      ]),
    );
  }

  #live(): WebAssembly.Exports[] {
    return [...this.#instances].flatMap(([exports, ended]) =>
      [0, ended].includes(processIn(exports)) ? [] : [exports],
    );
  }

  #now(): Snapshot {
    return this.#live().map((exports) => [processIn(exports), goroutinesIn(exports)]);
  }
}

/** Thousands of goroutines can have the same stack. */
function grouped(snapshot: Snapshot): Stack[] {
  return snapshot.flatMap(([process, all]) =>
    Array.from(
      Map.groupBy(all, ({ frames }) => shortened(frames)),
      ([frames, [first, ...others]]) => {
        const more = others.length > 0 ? ` and ${others.length} more` : '';
        const owner = snapshot.length > 1 ? ` of process ${process}` : '';
        return { thread: `goroutine ${first?.id} [${first?.state}]${more}${owner}`, frames };
      },
    ),
  );
}
