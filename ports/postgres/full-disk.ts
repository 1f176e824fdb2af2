import type { FullDiskRules } from 'backtab/server';

/**
 * The severity and the text of a message, after any `log_line_prefix`. In a line that only quotes a message, another
 * severity or a tab comes first. A verbose log has an SQLSTATE in between.
 */
const MESSAGE =
  /^(?!\t).*?(DEBUG|INFO|NOTICE|WARNING|ERROR|LOG|FATAL|PANIC|DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT): {2}(?:[\dA-Z]{5}: )?(.*)/;

const CRASHED = 'all server processes terminated; reinitializing';
const READY = /^database system is ready to accept (read-only )?connections$/;

/** What a write says that has found space for only some of its bytes. */
const SHORT_WRITE = /: wrote only \d+ of \d+ bytes( at block \d+)?$/;

const NO_SPACE = new RegExp(`: (No space left on device|Quota exceeded)$|${SHORT_WRITE.source}`);

/**
 * The rules for one run. The server recovers from a crash if it finds space for that. The postmaster ignores a
 * failure during the recovery, and then refuses clients and its shutdown for ever.
 */
export function fullDiskRules(): FullDiskRules {
  let isRecovering = false;
  return {
    output: SHORT_WRITE,
    hangs(line) {
      const [, severity = '', text = ''] = MESSAGE.exec(line) ?? [];
      if (severity === 'LOG' && text === CRASHED) isRecovering = true;
      if (severity === 'LOG' && READY.test(text)) isRecovering = false;
      return isRecovering && /^(ERROR|FATAL|PANIC)$/.test(severity) && NO_SPACE.test(text);
    },
  };
}
