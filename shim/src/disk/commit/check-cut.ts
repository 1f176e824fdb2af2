/** What every cut must satisfy, whichever way the writers have chosen. The time is linear in its size. */
import type { Invariants } from '../../invariant.ts';
import { isWithin } from '../store/record-table.ts';
import type { Key } from '../store/store.ts';
import { InodeGroup } from '../tree/inode.ts';
import { Page } from '../tree/page.ts';
import type { Changes, Cut, Unit } from './cut.ts';

/**
 * Asserts that the store loses nothing by this cut.
 *
 * @param left - what is still dirty after it
 */
export function checkCut(invariants: Invariants, cut: Cut, left: Changes, blockSize: number): void {
  invariants.assert(
    left.pages.size + left.inodes.size + left.directories.size + left.files.size === 0,
    'a commit takes everything that is dirty',
  );
  checkCarried(invariants, cut, blockSize);
  checkWritten(invariants, cut, blockSize);
  checkOperations(invariants, cut);
}

function checkCarried(invariants: Invariants, cut: Cut, blockSize: number): void {
  // Making a set takes longer than all other checks of a small commit.
  const journaled = cut.journaled.length > 8 ? new Set(cut.journaled) : undefined;
  const has = (unit: Unit): boolean =>
    (journaled?.has(unit) ?? cut.journaled.includes(unit)) || cut.written.has(unit);
  let leftOut = 0;
  for (const { page, from, to } of cut.pages) {
    const { inode: file } = page;
    invariants.assert(
      isLive(page, blockSize) && from <= to && to <= page.bytes.length,
      'dirty data is in memory and within its file',
    );
    const isPacked = cut.packed.has(file) && page.index === 0 && file.group && has(file.group);
    if (!has(page) && isPacked !== true) leftOut++;
  }
  invariants.assert(leftOut <= cut.unchangedPages, 'a commit has each changed page');
  for (const { group, dirty } of cut.inodes) {
    invariants.assert(!dirty && (!group || has(group)), 'a commit has each dirty inode');
  }
  for (const { directory } of cut.names) {
    invariants.assert(has(directory), 'a commit has each changed name');
  }
  for (const { file, deleteFrom } of cut.files) {
    invariants.assert(file.storedBlocks <= deleteFrom, 'a truncation deletes no block that stays');
  }
}

/** A unit's record replaces the stored one, so whatever is not in memory would be lost. */
function checkWritten(invariants: Invariants, cut: Cut, blockSize: number): void {
  let pages = 0;
  for (const unit of cut.written) {
    if (unit instanceof InodeGroup) {
      invariants.assert(unit.isComplete, 'a group of inodes is read before it is replaced');
    } else if (unit instanceof Page && !unit.dropped) {
      invariants.assert(isLive(unit, blockSize), 'a block is read before it is replaced');
      pages++;
    }
  }
  invariants.assert(pages === cut.blocks.length, 'each page that leaves the journal gets a block');
}

function checkOperations(invariants: Invariants, cut: Cut): void {
  const { operations, firstSequence, lastSequence } = cut;
  const blocks: Key[] = [];
  let next = lastSequence;
  for (const operation of operations) {
    if (operation.table === 'blocks') {
      if (operation.kind !== 'delete') blocks.push(operation.key);
      else {
        const isKept = !blocks.some((key) => isWithin(key, operation.range));
        invariants.assert(isKept, 'a commit deletes no block that it has written');
      }
    } else if (operation.table === 'journal' && operation.kind !== 'delete') {
      invariants.assert(operation.key === next--, 'the records of a commit are consecutive');
    }
  }
  const last = operations.at(-1);
  invariants.assert(
    next === firstSequence - 1 && last?.kind === 'add' && last.key === firstSequence,
    'a commit ends by adding its first journal record, which fences other owners',
  );
}

/** An evicted or dropped page reads as zeros. */
function isLive(page: Page, blockSize: number): boolean {
  const { inode: file, index } = page;
  return file.pages.get(index) === page && index * blockSize < file.size;
}
