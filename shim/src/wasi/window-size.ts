/** The size of a terminal, in characters. */
export interface WindowSize {
  /** The width. */
  readonly columns: number;
  /** The height. */
  readonly rows: number;
}
