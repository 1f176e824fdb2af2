/** Checks that a dump of mariadb-dump or mysqldump has its end. */
import { textOf } from 'backtab/server';
import { cutDumpError, warnOfOpenDump, warnOfOpenStatement } from '../shared/cut-dumps.ts';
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

/** Only the tool writes its title and its sandbox line. People borrow its other lines. */
const PROOF = /^(-- (MariaDB|MySQL) dump \d|\/\*M?!999999\\- enable the sandbox)/;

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
  /** Where the script is. Either closing line ends a dump's body, since no data follows it. */
  #part: 'outside' | 'compact' | 'body' = 'outside';
  #isProven = false;

  constructor(script: Script) {
    this.#script = script;
  }

  see(part: Uint8Array): void {
    if (part[0] === undefined || !'-/Ss'.includes(String.fromCharCode(part[0]))) return;
    const text = textOf(part.subarray(0, 80));
    this.#isProven ||= PROOF.test(text);
    if (this.#part === 'outside' && SIGN.test(text)) this.#part = 'compact';
    for (const mark of MARKS) {
      if (mark.end.test(text)) {
        this.#open.delete(mark);
        [this.#part, this.#isProven] = ['outside', false];
      } else if (mark.opening.test(text)) {
        if (this.#open.has(mark)) this.#abandoned ??= mark.line;
        this.#open.add(mark);
        this.#part = 'body';
      }
    }
  }

  /** @throws Error unless the statement may be one that someone has written. */
  seeUnterminated(sql: Uint8Array): void {
    const isDumped =
      this.#part === 'compact' && this.#script.bytes.at(-1) !== LF && DUMPED.test(textOf(sql));
    if (this.#isProven && (isDumped || this.#part === 'body'))
      throw cutDumpError('it', 'a statement');
    if (isDumped) warnOfOpenStatement(this.#script);
  }

  /** Warns if a dump only lacks its closing line. */
  finish(): void {
    const line = [...this.#open][0]?.line ?? this.#abandoned;
    if (line !== undefined) warnOfOpenDump(this.#script, line);
  }
}
