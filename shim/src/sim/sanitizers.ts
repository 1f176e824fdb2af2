/** Takes the reports of a program's sanitizers (sdk/compiler-rt/sanitizers/reports.cc). */
import { replaceSlot } from '../abi/backtraces.ts';

/** A simulated process has the number 0 there. */
const FIRST_LINE = /^==0==ERROR: |runtime error: /;

/** What receives the output of sanitizers. */
export interface SanitizerListener {
  /** Takes a whole report, as the rest of a sentence about the node. */
  fail(message: string): void;
  /** Takes other output, such as warnings. */
  print(bytes: Uint8Array): void;
}

/** Takes the exports of an instance before it runs. */
export function listenToSanitizers(
  exports: WebAssembly.Exports,
  listener: SanitizerListener,
): void {
  const { memory } = exports;
  if (!(memory instanceof WebAssembly.Memory)) return;
  let report = '';
  replaceSlot(exports, 'backtab:sanitizer-output', (address, size) => {
    if (size === 0) return 1;
    const bytes = new Uint8Array(memory.buffer, address >>> 0, size).slice();
    const text = new TextDecoder().decode(bytes);
    if (report === '' && !FIRST_LINE.test(text)) {
      if (/[^=\s]/.test(text)) listener.print(bytes);
    } else if (text.startsWith('SUMMARY: ')) {
      listener.fail(`${headline(text, report)}\n\n${tidy(report)}`);
    } else {
      report += text;
    }
    return 1;
  });
}

/** The summary may name a function of a library, so this takes the program's first source line. */
function headline(summary: string, report: string): string {
  const finding = /\w+: (\d.*\)|\S+)/.exec(summary.slice('SUMMARY: '.length))?.[0] ?? '';
  const places = report.match(/[^\s:]+:\d+(?=(:\d+)?($|: runtime))/gm) ?? [];
  const place = places.find((each) => !each.includes('/c++/v1/'));
  const where =
    place === undefined ? '; compile and link with -g for source lines' : ` at ${place}`;
  return `was stopped by ${finding}${where}`;
}

/** Removes the offsets of code, which say nothing beside a function's name. */
function tidy(report: string): string {
  return report.replace(/==0==| at pc 0x.*|(?<=#\d+) 0x\w+ in| \(\S*\+0x\w+\)$/gm, '').trim();
}
