/** The cases that each row of the manual's table of differences stands for. */
import type { Aspect } from './outcome.ts';

export interface Difference {
  /** The row's first cell. */
  readonly row: string;
  /** Matches texts such as `img/absolute firefox https name csp`. Each of these cases must differ. */
  readonly cases: RegExp;
  /** What may differ. */
  readonly aspects: readonly Aspect[];
  /** What the bundle's log must say. No request may leave the bundle without it. */
  readonly log?: RegExp;
}

export const differences: readonly Difference[] = [];
