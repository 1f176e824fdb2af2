/** Set by the build; absent when the sources run as they are. */
declare const BACKTAB_VERSION: string;

/** The version of the package. */
export const version = typeof BACKTAB_VERSION === 'undefined' ? 'source' : BACKTAB_VERSION;
