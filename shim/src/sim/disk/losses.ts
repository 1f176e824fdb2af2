/** What a crash has taken, and the rule that has allowed it. */
import { PAGE_SIZE, type Contents } from './contents.ts';
import { SECTOR_SIZE, type TornFile } from './torn-file.ts';

/** The rules by name. docs/reference/simulated-disk.md has them in full. */
export const lossRules = {
  'unsynced-name': 'A change of a name is durable only after an fsync of its directory.',
  'unsynced-size': 'Until an fsync, a file can return to an earlier size, whichever data survives.',
  'unsynced-data':
    'Until an fsync of the file, each sector of 512 bytes can keep earlier contents.',
  'failed-sync': 'A failed fsync marks pages clean, so a later fsync does not write them.',
  'cut-write': 'A write in progress can end at any multiple of 4,096 bytes in the file.',
  'ext4-journal': 'Changes of names and sizes after the last commit of the journal are lost.',
  'ext4-delayed-allocation':
    'Data in new blocks is lost until it is written back, even if later changes are committed.',
  'ext4-unwritten':
    'Until an fsync of the file, a commit can give it new blocks without their data, even in a rename.',
  'ext4-overwrite': 'Until an fsync of the file, overwritten sectors survive in any combination.',
  'ext4-last-block': "An append within a file's last block can commit the size without the data.",
} as const;

/** The name of a rule. */
export type LossRule = keyof typeof lossRules;

/** What a report says of a power loss that had nothing to take. */
export const ALL_DURABLE = 'loses nothing, since all changes were durable';

/** What a report says of bytes that a file still has, without their data. */
const ZEROS = 'read as zeros';

/** The most ranges of bytes in one line. */
const RANGES_PER_LINE = 4;

/** The effect of a crash on one name or file. */
export interface Loss {
  /** For the timeline. It is hashed, so its wording cannot change. */
  readonly text: string;
  /** The lines for a report, each with its rule. */
  explain(): string[];
}

/** A loss that a report describes as the timeline does. */
export function simpleLoss(text: string, rule: LossRule): Loss {
  return { text, explain: () => [`${text} ${tagOf(rule)}`] };
}

/** How a line of a report names its rule. */
export function tagOf(rule: string): string {
  return `[rule ${rule}]`;
}

/**
 * The lines below a crash in a report.
 *
 * @param wasDurable - for a power loss, whether it had nothing to take
 */
export function explainLosses(losses: readonly Loss[], wasDurable?: boolean): string[] {
  const lines = losses.flatMap((loss) => loss.explain());
  if (lines.length > 0 || wasDurable === undefined) return lines;
  return [wasDurable ? ALL_DURABLE : 'loses nothing, although some changes were not durable'];
}

/** Says how a file differs from what the program could read before the power loss. */
export function explainFile(
  path: string,
  before: Contents,
  { contents: after, ruleAt, sizeRule }: Pick<TornFile, 'contents' | 'ruleAt' | 'sizeRule'>,
): string[] {
  const lines: string[] = [];
  if (after.size !== before.size) {
    const end = after.size < before.size ? `loses bytes ${after.size}-${before.size - 1} and ` : '';
    lines.push(
      `${path} ${end}has ${after.size} bytes instead of ${before.size} ${tagOf(sizeRule)}`,
    );
  }
  const ranges: { first: number; last: number; readonly fate: string }[] = [];
  for (const { first, last, isZeros } of differences(before, after)) {
    const fate = `${isZeros ? ZEROS : 'have earlier contents'} ${tagOf(ruleAt(first))}`;
    const previous = ranges.at(-1);
    // Some bytes of a lost write are equal to the old ones by chance.
    if (previous?.fate === fate && first - previous.last <= SECTOR_SIZE) previous.last = last;
    else ranges.push({ first, last, fate });
  }
  for (const [fate, group] of Map.groupBy(ranges, (range) => range.fate)) {
    for (let at = 0; at < group.length; at += RANGES_PER_LINE) {
      const some = group.slice(at, at + RANGES_PER_LINE).map((it) => `${it.first}-${it.last}`);
      lines.push(`${path} loses bytes ${some.join(', ')}, which ${fate}`);
    }
  }
  return lines;
}

/** The first and last byte that differ in each sector, within both sizes. */
function* differences(
  before: Contents,
  after: Contents,
): Generator<{ first: number; last: number; isZeros: boolean }> {
  for (const page of before.unsharedPages(after)) {
    const [old, now] = [before.page(page), after.page(page)];
    const length = Math.min(old.length, now.length);
    for (let at = 0; at < length; at += SECTOR_SIZE) {
      const sector = now.subarray(at, Math.min(length, at + SECTOR_SIZE));
      const differs = (byte: number, index: number): boolean => byte !== old[at + index];
      const first = sector.findIndex(differs);
      if (first === -1) continue;
      const [last, offset] = [sector.findLastIndex(differs), page * PAGE_SIZE + at];
      const isZeros = sector.subarray(first, last + 1).every((byte) => byte === 0);
      yield { first: offset + first, last: offset + last, isZeros };
    }
  }
}
