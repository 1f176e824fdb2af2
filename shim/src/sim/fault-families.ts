/** The families of faults that a simulation can inject. */
export const faultFamilies = ['threads', 'network', 'kill', 'power', 'disk', 'clock'] as const;

/** The name of a family of faults. */
export type FaultFamily = (typeof faultFamilies)[number];
