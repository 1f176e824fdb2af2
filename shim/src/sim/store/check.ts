/** Judges reads and writes, of which no two write the same value. */
import { keyValueModel } from '../history/key-value.ts';
import { checkLinearizability } from '../history/linearizability.ts';

/** The most operations that a verdict lists. */
const MOST_SHOWN = 8;

/** A completed read, or any write. Times are virtual, in milliseconds. */
export interface Access {
  readonly f: 'get' | 'put';
  readonly key: string;
  readonly value: string | null;
  readonly node: string;
  readonly start: number;
  /** Infinity for a write that was not acknowledged. */
  end: number;
}

/** Returns what is wrong with a history, in words. */
export function findViolation(history: readonly Access[]): string | undefined {
  for (const [key, all] of Map.groupBy(history, (each) => each.key)) {
    if (isLinearizable(all)) continue;
    // Without a read, or without a write that no one has read, a correct history would stay correct.
    let needed = all;
    for (const f of ['get', 'put']) {
      for (const access of all.filter((each) => each.f === f).reverse()) {
        const rest = needed.filter((each) => each !== access);
        if ((f === 'get' || !isRead(access, rest)) && !isLinearizable(rest)) needed = rest;
      }
    }
    const what = needed.some(({ f }) => f === 'put')
      ? 'has lost a write, or a read of it was stale'
      : 'has a value that no client wrote to it';
    const lines = needed
      .toSorted((a, b) => a.start - b.start)
      .slice(-MOST_SHOWN)
      .map(describe);
    return [`the history is not linearizable: ${key} ${what}`, ...lines].join('\n');
  }
  return undefined;
}

function isRead(write: Access, all: readonly Access[]): boolean {
  return all.some(({ f, value }) => f === 'get' && value === write.value);
}

function isLinearizable(all: readonly Access[]): boolean {
  // An unacknowledged write that no one has read explains nothing, and would double the search.
  const operations = all
    .filter((each) => each.end < Infinity || isRead(each, all))
    .map(({ f, value, start, end }) => ({
      ...{ input: { f, value }, start, end },
      output: f === 'get' ? value : undefined,
    }));
  return checkLinearizability(operations, keyValueModel).verdict !== 'not-linearizable';
}

function describe({ f, value, node, start, end }: Access): string {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(6)} s`;
  const shown = value === null ? 'no value' : JSON.stringify(value.slice(0, 60));
  const outcome = f === 'get' ? 'answered' : 'acknowledged';
  const what = f === 'get' ? `a read returns ${shown}` : `a write of ${shown}`;
  const ending = end < Infinity ? `${outcome} at ${seconds(end)}` : 'with an unknown outcome';
  return `  ${seconds(start).padStart(13)}  ${node}  ${what}, ${ending}`;
}
