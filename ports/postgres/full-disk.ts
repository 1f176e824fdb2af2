import type { FullDiskRules } from 'backtab/server';

/** The severity and the text of a message. In a line that only quotes one, another severity or a tab comes first. */
const MESSAGE = /^(?!\t).*?([A-Z]+\d?): {2}(.*)/;

/** What a write says that has found space for only some of its bytes. */
const SHORT_WRITE = /wrote only \d+ of \d+ bytes/;

const NO_SPACE = new RegExp(`No space left on device|Quota exceeded|${SHORT_WRITE.source}`);

/**
 * The rules for one run. The server recovers from a crash if it finds space for that. The postmaster ignores a
 * failure during the recovery, and then refuses clients and its shutdown for ever.
 */
export function fullDiskRules(): FullDiskRules {
  let isRecovering = true;
  return {
    output: SHORT_WRITE,
    hangs(line) {
      const [, severity = '', text = ''] = MESSAGE.exec(line) ?? [];
      if (severity === 'LOG' && text.includes('is ready to accept')) isRecovering = false;
      if (severity === 'LOG' && text.includes('terminated; reinitializing')) isRecovering = true;
      return isRecovering && /^(ERROR|FATAL|PANIC)$/.test(severity) && NO_SPACE.test(text);
    },
  };
}
