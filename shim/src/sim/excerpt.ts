/** Chooses the lines of a node's output that a report shows. */

/** The first line of a failed expectation. */
const failureStart = new RegExp(
  [
    // GoogleTest, Catch2, doctest, Boost.Test, Unity and Check
    String.raw`(:\d+|unknown file): ?(Failure$|FAILED:|(FATAL )?ERROR:|FAIL\b|[FE]:)`,
    String.raw`\(\d+\): (fatal )?error`,
    // cmocka, TAP, Rust, assert, and the CHECK of glog and Abseil
    String.raw`^\[ +ERROR +\]|^not ok\b|panicked at |Assertion failed|Check failed`,
    // Go
    '^--- FAIL: |^panic: |^fatal error: ',
    // The sanitizers
    String.raw`==ERROR: |: runtime error: `,
  ].join('|'),
);

/** A line that is the last one of such a message, or already follows it. */
const END = /^(\[ +(FAILED|OK|RUN) +\]|ok\b|SUMMARY: |note: run with|[-=]{20})/;

const ABORTING = /==ABORTING$/;

/** The sequences that color a terminal's text. */
// oxlint-disable-next-line no-control-regex
const COLOR = /\u001b\[[\d;]*m/g;

const MOST_FAILURES = 10;

/** The lines of one failure, if its end is recognized within so many, and otherwise. */
const linesPerFailure = { most: 600, usual: 8 };

/** In characters. */
const LONGEST_LINE = 2000;

/** The first failed expectations and the last lines, with `…` for what is left out between them. */
export function excerpt(output: string, lastLines: number): string[] {
  const lines = output.replace(COLOR, '').trimEnd().split(/\r?\n/);
  const shown: string[] = [];
  let [until, failures] = [0, 0];
  for (const [index, line] of lines.entries()) {
    if (index >= until && failures < MOST_FAILURES && failureStart.test(line)) {
      const following = lines.slice(index + 1, index + linesPerFailure.most);
      // AddressSanitizer goes on after its summary.
      const aborts = line.includes('==ERROR: ') && following.some((each) => ABORTING.test(each));
      const end = following.findIndex((each) => (aborts ? ABORTING : END).test(each));
      until = index + (end === -1 ? linesPerFailure.usual : end + 2);
      failures++;
    }
    if (index < until || index >= lines.length - lastLines) shown.push(shortened(line));
    else if (index === until && failures > 0) shown.push('…');
  }
  return shown;
}

function shortened(line: string): string {
  const half = LONGEST_LINE / 2;
  return line.length > LONGEST_LINE ? `${line.slice(0, half)}…${line.slice(-half)}` : line;
}
