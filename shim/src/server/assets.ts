/** What a port's `start.json` and `package.ts` say. release/servers/stage.ts writes this module for each package. */

/** How a server starts, whatever its options are. */
export interface Start {
  /** The package's name, without its scope. */
  readonly name: string;
  readonly program: URL;
  /** By default the server's title in lower case. */
  readonly argv0?: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** By absolute path: a short text, or a file of the package. */
  readonly files: Readonly<Record<string, string | URL>>;
  /** Directories for files that are not to be stored on a named disk. */
  readonly tmp: readonly string[];
  /** Frozen disks, by the directory of `tmp` that starts with their contents, or by what the recipe calls them. */
  readonly disks: Readonly<Record<string, URL>>;
  /** Images that are read on demand, by mount point. */
  readonly images: Readonly<Record<string, URL>>;
}

/** The start of this package's server. */
export declare const serverStart: Start;
