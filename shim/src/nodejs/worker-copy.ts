/** Explains the failure of a copy of `node-worker.cjs` that another release has made. */
import { readFileSync } from 'node:fs';
import { version } from '../common/version.ts';

/** Returns the cause and the remedy, or undefined unless the script is such a copy. */
export function staleCopyProblem(script: URL): string | undefined {
  let text;
  try {
    text = readFileSync(script, 'utf8');
  } catch {
    return undefined;
  }
  // Earlier releases did not write their version, and 0.3.0 was the first to store code.
  const unmarked = text.includes('backtab.stored-code') ? '0.3.0' : '0.2.0 or earlier';
  const copied =
    /^\/\/ backtab (\S+)$/m.exec(text)?.[1] ?? (text.includes('cache-module') ? unmarked : version);
  if (copied === version) return undefined;
  return `it is a copy from backtab ${copied}, and this is backtab ${version}; copy node-worker.cjs and node-runtime.cjs again`;
}
