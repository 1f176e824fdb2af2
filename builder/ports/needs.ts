/**
 * Finds out which other libraries each archive of a port needs, from their symbols. The driver adds them
 * to a link; see sdk/driver/archive_needs.h.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { ToolError } from '../errors.ts';
import { filesBelow } from './files.ts';
import { configured } from './keys.ts';

interface Symbols {
  readonly defined: ReadonlySet<string>;
  /** The strong references that no member defines. */
  readonly missing: readonly string[];
}

function readSymbols(toolchain: string, archive: string): Symbols {
  const args = ['--portability', '--extern-only', archive];
  const options = { encoding: 'latin1', maxBuffer: Infinity } as const;
  // The status does not count: a file with the name of an archive may be something else.
  const { stdout, error, signal } = spawnSync(configured(toolchain, 'names'), args, options);
  if (error !== undefined) throw error;
  if (signal !== null)
    throw new ToolError(`llvm-nm was killed by ${signal} while reading ${archive}; try again`);
  const [defined, referenced] = [new Set<string>(), new Set<string>()];
  for (const [, name = '', type = ''] of stdout.matchAll(/^(\S+) (\w) /gm)) {
    if (type === 'U') referenced.add(name);
    else if (type !== 'w' && type !== 'v') defined.add(name);
  }
  return { defined, missing: [...referenced].filter((name) => !defined.has(name)) };
}

/**
 * The archives that define these symbols. Ports have alternatives, such as a library's core and the
 * whole of it, so each turn takes the first archive that defines the most.
 */
function providersOf(wanted: readonly string[], archives: ReadonlyMap<string, Symbols>): string[] {
  let best: { file: string; rest: readonly string[] } | undefined;
  for (const [file, { defined }] of archives) {
    const rest = wanted.filter((name) => !defined.has(name));
    if (rest.length < (best?.rest ?? wanted).length) best = { file, rest };
  }
  return best === undefined ? [] : [best.file, ...providersOf(best.rest, archives)];
}

/** Of libpng.a and its copy libpng16.a, the first is the name that users know. */
const archivesBelow = (directory: string): string[] =>
  filesBelow(directory)
    .filter((file) => file.endsWith('.a'))
    .sort((one, other) => one.length - other.length);

/**
 * Writes `ARCHIVE.needs` beside each archive that needs others, directly or not. Each line is a path
 * from the archive's folder.
 *
 * @param stage - what the port installs
 * @param prefix - what its dependencies have installed
 */
export function writeNeeds(toolchain: string, stage: string, prefix: string): void {
  const own = archivesBelow(stage);
  if (own.length === 0) return;
  const archives = new Map<string, Symbols>();
  for (const directory of [stage, prefix]) {
    for (const file of archivesBelow(directory))
      if (!archives.has(file)) archives.set(file, readSymbols(toolchain, join(directory, file)));
  }
  const direct = new Map(
    Array.from(archives, ([file, { missing }]) => [file, providersOf(missing, archives)]),
  );
  for (const file of own) {
    const all = new Set([file]);
    for (const user of all) for (const needed of direct.get(user) ?? []) all.add(needed);
    all.delete(file);
    const lines = Array.from(all, (needed) => `${relative(dirname(file), needed)}\n`);
    if (lines.length > 0) writeFileSync(join(stage, `${file}.needs`), lines.join(''));
  }
}
