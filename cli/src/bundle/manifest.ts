/** What `backtab bundle` tells the page that it writes. */

/** The name under which the modules of server packages import the page's script. */
export const SITE_MODULE = 'backtab/site';

/** The disk on which the page keeps a visitor's edits, so that a reset deletes them with the others. */
export const PAGE_DISK = 'backtab-page';

/** In place of an archive's URL, this precedes the number of its download. */
export const DOWNLOAD_SCHEME = 'download:';

/** A file that the page downloads before it starts. It is gzipped, and named by its digest. */
export interface Part {
  readonly url: string;
  /** The size of the file in bytes. */
  readonly size: number;
  /** The SHA-256 digest of the file, in hexadecimal. */
  readonly sha256: string;
}

/** A range of the decompressed contents of a download. */
export type Piece = readonly [download: number, start: number, end: number];

/** The contents of the element `#manifest`. */
export interface Manifest {
  readonly parts: readonly Part[];
  /** Each download is the decompressed contents of the parts with these numbers. */
  readonly downloads: readonly (readonly number[])[];
  /** The number of the download that has the {@link Contents}. */
  readonly contents: number;
}

/** The part of the description that grows with the number of files. */
export interface Contents {
  /** The packed plan, whose bytes are numbers of pieces. */
  readonly plan: string;
  readonly pieces: readonly Piece[];
  /** The URL of each server package's module. */
  readonly packages: Readonly<Record<string, string>>;
  readonly editable: readonly Editable[];
  /** The named disks that the setup jobs have left, each with the number of its download, a frozen disk. */
  readonly disks: Readonly<Record<string, number>>;
  /** A digest of the setup jobs and their files. */
  readonly setup: string;
}

/** A file that visitors can edit. */
export interface Editable {
  /** As the cluster file has it. */
  readonly path: string;
  /** The number of a piece that stands for no other file. */
  readonly piece: number;
  /** The nodes that get the file. */
  readonly nodes: readonly string[];
}
