/** A process of a node. */
export interface ProcessInfo {
  /** Its id. The node's first process has 42. */
  readonly pid: number;
  /** Its parent's id, or 1 if it has no parent in the node. */
  readonly parent: number;
  /** As in `ps`: `R` for running, `S` for sleeping, `T` for stopped and `Z` for a zombie. */
  readonly state: string;
  /** The CPU time that it has used, in milliseconds. */
  readonly cpuMs: number;
  /** Its arguments, separated by spaces. */
  readonly command: string;
}
