import { median } from './report.ts';

/** How often each figure is measured. The sides take turns, so that other load affects all alike. */
export const ROUNDS = 3;

/** Repeated measurements, by row and column in the order of their first use. */
export class Figures {
  readonly #all: { row: string; column: string; value: number }[] = [];

  add(row: string, column: string, value: number): void {
    if (!(value > 0)) throw new Error(`no figure for ${row}, ${column}`);
    this.#all.push({ row, column, value });
  }

  /** Adds lines of `ROW VALUE`, or of only a value for the row `unnamed`. */
  addLines(column: string, printed: string, unnamed = ''): void {
    for (const line of printed.split('\n').filter(Boolean)) {
      const [value, row = unnamed] = line.split(' ').reverse();
      this.add(row, column, Number(value));
    }
  }

  get rows(): string[] {
    return [...new Set(this.#all.map(({ row }) => row))];
  }

  get columns(): string[] {
    return [...new Set(this.#all.map(({ column }) => column))];
  }

  of(row: string, column: string): number[] {
    const matches = this.#all.filter((each) => each.row === row && each.column === column);
    return matches.map(({ value }) => value);
  }

  /** NaN where there is no figure. */
  median(row: string, column: string): number {
    return median(this.of(row, column));
  }
}
