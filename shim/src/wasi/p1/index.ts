/** WASI preview 1. */

/** The name of the module that preview 1 programs import from. */
export const PREVIEW_1 = 'wasi_snapshot_preview1';
