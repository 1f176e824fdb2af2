/** The results of a check, and their text. */
import type { BuiltIn } from './built-in.ts';

/** In the order of the report, which ends with the worst. docs/guide/check.md explains each. */
const statuses = ['built in', 'optional', 'replaced', 'unknown', 'conflict', 'missing'] as const;

/** What will become of a library, an extension, or the language's version. */
export interface Finding {
  readonly status: (typeof statuses)[number];
  readonly name: string;
  /** The built-in version. */
  readonly version?: string | undefined;
  /** The cause and the remedy. */
  readonly detail?: string | undefined;
}

/** What is known of one file or directory. */
export interface Outcome {
  readonly findings: readonly Finding[];
  /** The libraries of which neither the code nor the dependencies are known. */
  readonly unchecked: readonly string[];
}

/** An outcome with its subject. */
export interface Report extends Outcome {
  /** The files that were read. The first is the one that was checked. */
  readonly files: readonly string[];
  readonly builtIn: BuiltIn;
  /** The options that would include more of the project, such as `--group dev`. */
  readonly skipped: readonly string[];
  /** Those that have done so. */
  readonly included: readonly string[];
}

/** Whether it keeps the project from running as it is. */
export function isProblem({ status }: Finding): boolean {
  return status === 'conflict' || status === 'missing';
}

/** `undecided` means that no problem was found, although there may be one. */
export function verdictOf({ findings, unchecked }: Outcome): 'fits' | 'fails' | 'undecided' {
  if (findings.some(isProblem)) return 'fails';
  const isOpen = unchecked.length > 0 || findings.some(({ status }) => status === 'unknown');
  return isOpen ? 'undecided' : 'fits';
}

/** Returns the findings in the order of a report. */
export function sorted(findings: readonly Finding[]): Finding[] {
  const rank = ({ status }: Finding): number => statuses.indexOf(status);
  return findings.toSorted((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
}

/** Names a few, and counts the others. */
export function some(names: readonly string[], most = 3): string {
  const all = [...new Set(names)];
  if (all.length <= most + 1) return all.join(', ');
  return `${all.slice(0, most).join(', ')} and ${all.length - most} more`;
}

/** The remedy for what is not built in, if the release has a package for it. */
export function fullRemedy(name: string, builtIn: BuiltIn): string | undefined {
  return builtIn.inFull.includes(name) ? `use ${builtIn.package}-full, which has it` : undefined;
}

/** A finding as a line that stands alone. */
export function warningOf({ status, name, detail }: Finding): string {
  return `${name} (${status}): ${detail}`;
}

const ways = {
  Python:
    'They may be compiled, or depend on libraries that are. To know, check the directory that uv installs them into, or keep a current uv.lock, poetry.lock or pylock.toml beside the file.',
  PHP: 'They may need other extensions, or another version of PHP. To know, run "composer update --no-install", which writes composer.lock.',
};

/** The lines of a report. */
export function linesOf(report: Report): string[] {
  const { files, builtIn, findings, unchecked, skipped } = report;
  const titleOf = ({ name, version }: Finding): string => `${name} ${version ?? ''}`.trim();
  const width = findings.reduce((most, each) => Math.max(most, titleOf(each).length), 0);
  const count = findings.filter(isProblem).length;
  const verdicts = {
    fits: 'No problem found.',
    fails: count === 1 ? 'Found 1 problem.' : `Found ${count} problems.`,
    undecided: 'Undecided: no problem found in what could be checked.',
  };
  return [
    `${files.join(', ')} with ${builtIn.package} (${builtIn.language} ${builtIn.version}):`,
    ...sorted(findings).map((each) =>
      `  ${each.status.padEnd(8)}  ${titleOf(each).padEnd(Math.min(width, 28))}  ${each.detail ?? ''}`.trimEnd(),
    ),
    ...(unchecked.length > 0
      ? [`Not checked: ${some(unchecked.toSorted(), 6)}. ${ways[builtIn.language]}`]
      : []),
    ...(skipped.length > 0 ? [`Not included: ${some(skipped, 6)}.`] : []),
    verdicts[verdictOf(report)],
  ];
}
