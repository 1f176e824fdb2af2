/** What the files of a Python project declare. */
import type { Finding } from './findings.ts';
import type { Demand } from './requirement.ts';

/** The name of a project, or of one of its extras or groups, in the markers of `uv.lock`. */
export function partName(kind: 'project' | 'extra' | 'group', project: string, part = ''): string {
  return [kind, project.length, project, part].filter(Boolean).join('-');
}

/** The readers of `requirements.txt` and `pyproject.toml` fill it, and follow each other's references. */
export class PythonProject {
  /** That of the built-in Python, for markers. */
  readonly version: string;
  readonly demands: Demand[] = [];
  /** They limit the version of a library without asking for it. */
  readonly constraints: Demand[] = [];
  /** They replace all other ranges for a library. */
  readonly overrides: Demand[] = [];
  /** The libraries that uv does not install, even if one needs them. */
  readonly excluded = new Set<string>();
  /** What could not be followed. */
  readonly gaps: Finding[] = [];
  /** The {@link partName} of all that was added. */
  readonly chosen = new Set<string>();
  readonly #seen = new Set<string>();

  constructor(version: string) {
    this.version = version;
  }

  /** Whether these words are new. It ends cycles of files, groups and extras. */
  isNew(...key: readonly string[]): boolean {
    const { size } = this.#seen;
    return this.#seen.add(JSON.stringify(key)).size > size;
  }

  addGap(name: string, detail: string): void {
    this.gaps.push({ status: 'unknown', name, detail });
  }
}
