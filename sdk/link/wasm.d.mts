/** The custom sections of a core module, in order. */
export function customSections(module: Uint8Array): { name: string; payload: Uint8Array }[];
