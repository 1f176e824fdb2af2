/** Finds the files that the preprocessor reads. */
import { spawnSync } from 'node:child_process';
import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';

/** The paths on the right side of a rule for make. */
function prerequisites(text: string): string[] {
  const words = text.match(/(\\.|\S)+/g) ?? [];
  return words.map((word) => word.replaceAll(/\\([ #])|\$(\$)/g, '$1$2'));
}

/** For each source that can be preprocessed: the absolute paths of itself and of all its headers. */
export function includedFiles(
  sources: string[],
  flagsOf: (source: string) => string[],
  scratch: string,
): Map<string, string[]> {
  if (sources.length === 0) return new Map();
  const [clang, database] = [join(toolchain, 'llvm/bin/clang'), join(scratch, 'commands.json')];
  const commands = sources.map((file, index) => ({
    directory: process.cwd(),
    file,
    arguments: [realpathSync(clang), ...flagsOf(file), '-c', file, '-o', String(index)],
  }));
  writeFileSync(database, JSON.stringify(commands));
  const { stdout, error } = spawnSync(`${clang}-scan-deps`, ['-compilation-database', database], {
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (error) throw new Error('clang-scan-deps cannot be started; run make setup-tests.');
  const rules = [...stdout.replaceAll('\\\n', ' ').matchAll(/^(\d+):(.*)\n/gm)];
  return new Map(
    rules.map(([, index, text = '']) => [sources[Number(index)] ?? '', prerequisites(text)]),
  );
}
