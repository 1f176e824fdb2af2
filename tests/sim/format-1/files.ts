import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';

const packed = readFileSync(new URL('failures.json.br', import.meta.url));

/**
 * Failure files that release c3fd997 wrote, by simulation. They have all their seed's faults, of all
 * families, and the first of each simulation contains the programs. That release compiled subject.c with
 * `-Os -s -fsimulation`, and for `processes` also with `-DPROCESSES`, so they also contain its kernel
 * and musl (docs/reference/licenses.md). Never write them again.
 */
export const savedFailures = JSON.parse(brotliDecompressSync(packed).toString()) as Record<
  'alone' | 'cluster' | 'processes',
  [whole: string, ...bare: string[]]
>;
