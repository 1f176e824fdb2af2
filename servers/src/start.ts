/** What a port's `start.json` says. servers/stage.ts writes this module for each package. */

/** How a server starts, whatever its options are. */
export interface Start {
  readonly program: URL;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** By absolute path: a short text, or a file of the package. */
  readonly files: Readonly<Record<string, string | URL>>;
  /** Directories for files that are not to be stored on a named disk. */
  readonly tmp: readonly string[];
}

/** The start of this package's server. */
export declare const serverStart: Start;
