/** Checks that a dump of mariadb-dump or mysqldump has its end. */
import { textOf } from 'backtab/server';
import { cutDumpError, warnOfOpenDump } from '../shared/cut-dumps.ts';
import { LF } from '../shared/lines.ts';
import type { Script } from '../shared/places.ts';
import type { Observer } from './statements.ts';

/** How a dump begins, and its closing line. With `--skip-comments`, it has only the second pair. */
const MARKS = [
  { opening: /^-- (MariaDB|MySQL) dump \d/, end: /^-- Dump completed/, line: '-- Dump completed' },
  {
    opening: /^\/\*!40101 SET @OLD_SQL_MODE=@@SQL_MODE\b/,
    end: /^(\/\*!\d+ (?=.*\*\/))?SET SQL_MODE ?=.*@OLD_SQL_MODE/i,
    line: '/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;',
  },
] as const;

/** What even a dump with `--compact` has, which has no closing line. */
const SIGN = /^\/\*(M?!999999\\- enable the sandbox|!40101 SET @saved_cs_client)/;

/** The tool's layout of the statements that are still valid when they are cut. */
const DUMPED =
  /^((INSERT|REPLACE)[A-Z ]* INTO `[^]*(VALUES\r?\n\(|\),\()|CREATE TABLE .*` \(\r?\n {2}`)/;

/** Follows a script while it is split, since only the server knows how to read its strings. */
export class DumpEnd implements Observer {
  readonly #script: Script;
  readonly #open = new Set<(typeof MARKS)[number]>();
  #abandoned: string | undefined;
  /** Whether the script seems to be in a dump that has no closing line. */
  #isCompact = false;

  constructor(script: Script) {
    this.#script = script;
  }

  see(part: Uint8Array): void {
    if (part[0] === undefined || !'-/Ss'.includes(String.fromCharCode(part[0]))) return;
    const text = textOf(part.subarray(0, 80));
    this.#isCompact ||= SIGN.test(text);
    for (const mark of MARKS) {
      if (mark.end.test(text)) {
        this.#open.delete(mark);
        this.#isCompact = false;
      } else if (mark.opening.test(text)) {
        if (this.#open.has(mark)) this.#abandoned ??= mark.line;
        this.#open.add(mark);
      }
    }
  }

  /** @throws Error unless the statement may be one that someone has appended. */
  seeUnterminated(sql: Uint8Array): void {
    const isDumped =
      this.#isCompact && this.#script.bytes.at(-1) !== LF && DUMPED.test(textOf(sql));
    if (this.#open.size > 0 || isDumped) throw cutDumpError('it', 'a statement');
  }

  /** Warns if a dump only lacks its closing line. */
  finish(): void {
    const line = [...this.#open][0]?.line ?? this.#abandoned;
    if (line !== undefined) warnOfOpenDump(this.#script, line);
  }
}
