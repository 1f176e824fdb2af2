import { HEADER_SIZE, type Entry } from './format.ts';

/** Large values move only after a round of small ones has joined the gaps between those. */
const MAX_ROUNDS = 4;

/** A value to copy. */
export interface Move {
  readonly from: Entry;
  readonly to: Entry;
}

/** How to compact a file in place. */
export interface Relocation {
  /** Within a round, no target overlaps the place that any value has at its start. */
  readonly rounds: readonly (readonly Move[])[];
  /** The end of the last value afterwards. */
  readonly end: number;
}

/** Bytes of a file. */
type Span = Pick<Entry, 'offset' | 'length'>;

/** Whether no two of the spans share a byte, and all are behind the header and before `end`. */
export function areDisjoint(spans: readonly Span[], end: number): boolean {
  let previousEnd = HEADER_SIZE;
  for (const { offset, length } of spans.toSorted((a, b) => a.offset - b.offset)) {
    if (length === 0) continue;
    if (offset < previousEnd) return false;
    previousEnd = offset + length;
  }
  return previousEnd <= end;
}

/** Plans to move the values of a file into the gaps between earlier ones. */
export function planRelocation(all: readonly Entry[]): Relocation {
  const entries = all.filter(({ length }) => length !== 0);
  const endOfAll = (): number =>
    entries.reduce((end, { offset, length }) => Math.max(end, offset + length), HEADER_SIZE);
  const rounds: Move[][] = [];
  let best: Relocation = { rounds: [], end: endOfAll() };
  while (rounds.length < MAX_ROUNDS) {
    const moves = fillGaps(entries);
    if (moves.length === 0) break;
    rounds.push(moves);
    const end = endOfAll();
    if (end < best.end) best = { rounds: [...rounds], end };
  }
  return best;
}

/** Moves each value, from the last one on, to the first gap that it fits. It updates `entries`. */
function fillGaps(entries: Entry[]): Move[] {
  entries.sort((a, b) => a.offset - b.offset);
  let previousEnd = HEADER_SIZE;
  const gaps = entries.map(({ offset, length }) => {
    const gap = { start: previousEnd, end: offset };
    previousEnd = offset + length;
    return gap;
  });
  // Values of similar length continue each other's search, which keeps the time linear.
  const cursors = new Map<number, number>();
  const moves: Move[] = [];
  for (const [position, from] of [...entries.entries()].reverse()) {
    const sizeClass = Math.floor(4 * Math.log2(from.length));
    let cursor = cursors.get(sizeClass) ?? 0;
    let gap = gaps[cursor];
    while (gap !== undefined && gap.end - gap.start < from.length) gap = gaps[++cursor];
    cursors.set(sizeClass, cursor);
    if (gap === undefined || cursor > position) continue;
    const to = { ...from, offset: gap.start };
    gap.start += from.length;
    entries[position] = to;
    moves.push({ from, to });
  }
  return moves;
}
