/** Folds the frames of a language's own library. Other libraries stay, since they may be what is tested. */

/** A frame of ours or of a sanitizer, with its indentation. */
const FRAME = /^( +)(?:at|#\d+(?: 0x[\da-f]+ in)?) /;

/** The standard libraries of C and C++ have source lines only in their headers. */
const OWN_SOURCE =
  /^(?!.*\/include\/c\+\+\/|(\w+ )?(testing|Catch|doctest)::).*\.[ch](c|h|pp|xx)?:\d+/;

const library = new RegExp(
  [
    // C++ and Rust by name, also after a return type
    String.raw`^(<&?(mut |dyn )?|[\w:*& ]+ )?(std|core|alloc|test|tokio|testing|Catch|doctest)::`,
    // Go
    String.raw`^(runtime|syscall|os|sync|testing|reflect|net|io|bufio|internal/[\w/]+|net/http)\.`,
    // The C library, and the runtimes of C++ and Rust
    String.raw`^(__(?!main|original_main)|_Unwind_|_Exit |pthread_|rust_(panic|begin_unwind))`,
    // Inlined functions have no qualified names.
    String.raw`/include/c\+\+/|[(/]library/(std|core|alloc|test|panic_\w+)/src/`,
  ].join('|'),
);

/** Whether a line is a frame of a standard library, a runtime or a test framework. */
export function isLibraryFrame(line: string): boolean {
  const frame = line.replace(FRAME, '');
  return frame !== line && library.test(frame) && !OWN_SOURCE.test(frame);
}

/** Replaces each series of such frames with its count, and the function that the program has called. */
export function foldLibraryFrames(lines: readonly string[]): string[] {
  const folded: string[] = [];
  let series: string[] = [];
  for (const line of [...lines, '']) {
    if (isLibraryFrame(line)) {
      series.push(line);
      continue;
    }
    const called = FRAME.test(line) ? series.splice(-1) : [];
    // A thread that is wholly in a library shows where it waits.
    if (called.length === 0 && !FRAME.test(folded.at(-1) ?? ''))
      folded.push(...series.splice(0, 1));
    const indent = FRAME.exec(series[0] ?? '')?.[1];
    if (series.length > 1) series = [`${indent}… ${series.length} library frames`];
    folded.push(...series, ...called, line);
    series = [];
  }
  return folded.slice(0, -1);
}
