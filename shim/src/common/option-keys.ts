/** The groups of a node's options that server packages, stacks and the simulator treat alike. */

/** A node's identity and environment. A simulation keeps them, and a copy of a snapshot does not inherit them. @hidden */
export const placeKeys = ['name', 'ip', 'domain', 'clusterSite', 'policy', 'env'] as const;

/** The real disks and networks that a node uses. A simulation has its own. @hidden */
export const resourceKeys = [
  ...(['disk', 'mounts', 'durability', 'storage', 'persist', 'cacheSize'] as const),
  ...(['network', 'carrier', 'connect', 'gateway', 'faults'] as const),
];
