/** Empties a disk's page cache, of which any part may have been written. */
import type { Random } from '../random.ts';
import type { FileSystem } from './file-system.ts';
import type { Journal } from './journal.ts';
import { simpleLoss, type Loss } from './losses.ts';
import type { FileNode } from './node.ts';
import type { Outcome } from './torn-file.ts';

/** The first outcomes of `ext4:N`. Random choices for several files would rarely agree on them. */
const extremes = [
  { keepsMetadata: false, keepsData: false },
  { keepsMetadata: true, keepsData: false },
  { keepsMetadata: false, keepsData: true },
];

/** The strict model, in which names and each file are independent. */
export function losePower(fileSystem: FileSystem, random: Random): Loss[] {
  const { names } = fileSystem;
  names.keepSome(random);
  return [
    ...names.undo().map((text) => simpleLoss(`undoes ${text}`, 'unsynced-name')),
    ...dirtyFiles(fileSystem).flatMap(
      (file) => file.data.losePower(fileSystem.pathOf(file), file.data.chooseOutcome(random)) ?? [],
    ),
  ];
}

/**
 * Makes the strict model's choices, and corrects what ext4 forbids. So a rare failure that does not depend on
 * the file system happens with the same seed in both.
 *
 * @param outcome - the N of `ext4:N`
 */
export function loseExt4Power(
  fileSystem: FileSystem,
  journal: Journal,
  given: Random,
  outcome: number,
): Loss[] {
  const { names } = fileSystem;
  const extreme = extremes[outcome - 1];
  const random = outcome === 0 ? given : vary(given, outcome);
  if (extreme === undefined) names.keepSome(random);
  // The last commit lies behind each name that survives, and before the first that does not.
  const earliest = extreme?.keepsMetadata
    ? fileSystem.order.mark
    : Math.max(journal.committed, names.storedMark);
  names.writeBack(earliest);
  const latest = names.firstUnsynced;
  const losses = names.undo().map((text) => simpleLoss(`undoes ${text}`, 'ext4-journal'));
  const fixed: Outcome | undefined = extreme && {
    progress: () => (extreme.keepsData ? Infinity : 0),
    sizeProgress: 0,
    size: 0,
  };
  const files = dirtyFiles(fileSystem).map((file) => ({
    file,
    wanted: fixed ?? file.data.chooseOutcome(random),
  }));
  const committed = files.reduce(
    (mark, { file, wanted }) => Math.max(mark, Math.min(latest, file.data.metadataMark(wanted))),
    Math.max(earliest, journal.committed),
  );
  // Often the device has finished its writes before the last commit, and no block is left unwritten.
  const isIdle = extreme === undefined && random.fork(0).chance(1 / 3);
  for (const { file, wanted } of files) {
    const marks = { ...journal.marksOf(file, committed), ...(isIdle && { converted: Infinity }) };
    const loss = file.data.losePower(fileSystem.pathOf(file), wanted, marks);
    if (loss !== undefined) losses.push(loss);
  }
  return losses;
}

/** A failure can need several power losses, so every fourth outcome leaves about half of them unchanged. */
function vary(random: Random, outcome: number): Random {
  const other = random.fork(outcome);
  if (outcome % 4 === 0 && other.chance(0.5)) return random;
  // A workload's power losses share one stream, and must not all get the same fork.
  random.uint32();
  return other;
}

/** A deleted file may be back. */
function dirtyFiles(fileSystem: FileSystem): FileNode[] {
  fileSystem.changed.clear();
  return [...fileSystem.mount().nodes.values()].filter(({ data }) => !data.isClean);
}
