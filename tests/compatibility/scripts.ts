/** Lists the frozen scripts. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A script that was written for a release. */
export interface FrozenScript {
  readonly version: string;
  /** Its path without the ending. */
  readonly stem: string;
  readonly needs: string | undefined;
}

export const frozenScripts = globSync('programs/*/*.sh', { cwd: import.meta.dirname })
  .sort()
  .map((path): FrozenScript => {
    const file = join(import.meta.dirname, path);
    const needs = /^# needs: (.+)/m.exec(readFileSync(file, 'utf8'))?.[1];
    return { version: path.split('/')[1] ?? '', stem: file.replace(/\.sh$/, ''), needs };
  });
