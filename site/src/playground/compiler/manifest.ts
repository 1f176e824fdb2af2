/** A file of the compiler, compressed with gzip. Its name changes with its contents. */
export interface Download {
  readonly name: string;
  readonly bytes: number;
}

/** The contents of compiler/manifest.json on the site. */
export interface Manifest {
  /** The WebAssembly module of clang and wasm-ld. */
  readonly llvm: Download;
  /** A tar archive of the driver, the headers and the libraries. */
  readonly files: Download;
}
