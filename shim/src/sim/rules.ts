/**
 * The version of the rules that decide what a seed and a list of faults do. A failure file has it as its
 * version, and replays under those rules. docs/internals/failure-file.md says when a change needs one.
 */
export type Rules = 1 | 2 | 3 | 4 | 5;

/** The rules of every simulation that does not come from an older failure file. */
export const CURRENT_RULES: Rules = 5;
