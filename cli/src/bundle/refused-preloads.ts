/** Passes on why Python refuses the option `preload`, which otherwise only a visitor's log would show. */
import { report } from '../common/output/report.ts';
import { printable } from '../common/output/terminal.ts';

/** ports/python-3.13/preload/watch.cc prints this. */
const REFUSAL = /backtab: Python starts without preload, because (.*)\n/;

/** How many characters of an unfinished line are kept. */
const LONGEST_LINE = 4096;

const reported = new Set<string>();

/** Returns a receiver of the nodes' output, which reports each node's first refusal. */
export function reportRefusedPreloads(): (text: string, node: string) => void {
  const unfinished = new Map<string, string>();
  return (text, node) => {
    const output = (unfinished.get(node) ?? '') + text;
    unfinished.set(node, output.slice(output.lastIndexOf('\n') + 1).slice(-LONGEST_LINE));
    const [, cause] = REFUSAL.exec(output) ?? [];
    if (cause === undefined || reported.has(node)) return;
    reported.add(node);
    report(
      printable(`${node}: "preload" will be refused, which slows later visits, because ${cause}`),
    );
  };
}
