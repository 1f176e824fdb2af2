/** What `make demo` builds while it serves: raftd, the other programs, and the sample of the page Replay. */
export const buildNames = ['cluster', 'tools', 'sample'] as const;
export type BuildName = (typeof buildNames)[number];

/** The state of a build. `total` counts its output files, and `done` those that it has written. */
export type BuildStatus =
  | { readonly state: 'built' }
  | { readonly state: 'building'; readonly done: number; readonly total: number }
  | { readonly state: 'failed'; readonly output: string };

/** The address of a build's status. On a static site, that is a file which says `built`. */
export const statusAddress = (name: BuildName): string => `builds/${name}.json`;
