/**
 * A package's name and files, and how its program starts whatever the options are. Write each URL as
 * `new URL('./NAME', import.meta.url)`, which is the form that bundlers look for.
 */
export interface Assets {
  /** The package's name, such as `@example/counter`. Only the scope `@backtab` is left out. Snapshots record it. */
  readonly name: string;
  /** The compiled program. */
  readonly program: URL;
  /** By default the server's title in lower case. */
  readonly argv0?: string;
  /** The first command-line arguments. */
  readonly args?: readonly string[];
  /** Environment variables, which the user's override. */
  readonly env?: Readonly<Record<string, string>>;
  /** By absolute path: a short text, or a file of the package. */
  readonly files?: Readonly<Record<string, string | URL>>;
  /** Directories for files that are not to be stored on a named disk. */
  readonly tmp?: readonly string[];
  /** Saved snapshots, by the directory of `tmp` that starts with their contents, or by any name for {@link Storage.install}. */
  readonly disks?: Readonly<Record<string, URL>>;
  /** Images that are read on demand, by mount point. */
  readonly images?: Readonly<Record<string, URL>>;
}
