/**
 * `make release`: builds, tests and records the parts that are not current, or those that are named. With
 * packages or the words of `make test SUITE=…`, it runs only their tests, and records nothing.
 * docs/internals/releasing.md describes it.
 *
 *     node release/main.ts [--parts 'NAME…'] [--packages 'NAME…'] [WORD…]
 */
import './full-length.ts';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../builder/checkout.ts';
import { ToolError } from '../builder/errors.ts';
import type { Group } from '../tests/support/group.ts';
import { cleanUpOnSignals } from '../tests/support/leftovers.ts';
import { everyTest, requireLevels, select, unknownWord } from '../tests/support/selection.ts';
import { mergeFiles, sumsOfPackage } from './dist/checksums.ts';
import { version } from './dist/manifest.ts';
import { groupsOf, partOf } from './division.ts';
import { gitIds } from './git-ids.ts';
import { digestOf, inputsOf } from './inputs.ts';
import { tarballName } from './installed.ts';
import { editedFiles } from './memory.ts';
import { partNames, parts, type PartName } from './parts.ts';
import { RECORD, ReleaseRecord, SUPPORT_PAGE } from './record.ts';
import { subjectOf } from './report.ts';
import { buildAndTest, candidates } from './run.ts';

/** The variables that may choose fewer tests than a part has: all of ours but those about seeds and this machine. */
const NARROWING =
  /^(CHANGED|TEST|BACKTAB_(?!(LONG|SEED|BASE|STORE|STORE_GB|TOOLCHAIN|JOBS|TEST_JOBS|DEBIAN_\w+|LLVM|CHROMIUM|FIREFOX|TRANSCRIPTS|HISTORIES)$)\w+)$/;

const record = new ReleaseRecord();

function keepPackages(): void {
  mergeFiles(candidates, join(root, 'build/dist'), (file, sum) => record.hasFile(file, sum));
}

function chooseParts(names: readonly string[]): PartName[] {
  const unknown = names.find((name) => !Object.hasOwn(parts, name));
  if (unknown === undefined) return partNames.filter((name) => names.includes(name));
  throw new ToolError(`there is no part "${unknown}"; choose among ${partNames.join(', ')}`);
}

function chooseGroups(
  within: readonly PartName[],
  subjects: readonly string[],
  words: readonly string[],
): Group[] {
  const unknown = unknownWord(words);
  if (unknown)
    throw new ToolError(`no test matches "${unknown}"; name a group, a folder or a file`);
  const groups = (words.length === 0 ? everyTest : select(words, 'release')).filter(
    (group) => within.length === 0 || within.includes(partOf(group)),
  );
  if (groups.length === 0)
    throw new ToolError(
      within.length === 0
        ? 'no test guards what has changed; name a group, a folder or a file'
        : `${within.join(', ')} has none of these tests; leave out PART`,
    );
  const known = [...new Set(groups.map(subjectOf))].sort();
  const stray = subjects.find((name) => !known.includes(name));
  if (stray) throw new ToolError(`no test is about "${stray}"; choose among ${known.join(', ')}`);
  return groups.filter((group) => subjects.length === 0 || subjects.includes(subjectOf(group)));
}

/** Resolves to whether the tests have passed. */
async function runSome(groups: readonly Group[]): Promise<boolean> {
  const { problems } = await buildAndTest(groups);
  keepPackages();
  const [edited] = editedFiles();
  if (edited) problems.push(`${edited} was changed during this run; run make release again.`);
  const success = 'These tests have passed. Nothing is recorded until their parts have run whole.';
  console.log(problems.join('\n') || success);
  return problems.length === 0;
}

/** Resolves to whether the part has passed. */
async function runPart(name: PartName): Promise<boolean> {
  console.log(`\nThe part ${name} begins.`);
  const [startMs, digest] = [performance.now(), digestOf(name)];
  const { problems, tests, tools, sums } = await buildAndTest(groupsOf(name), parts[name].gates);
  const inputs = new Set(inputsOf(name, [...gitIds(root).keys()]));
  // An edit may have been undone, and a deleted file is in neither list.
  const edited = editedFiles().find((file) => inputs.has(file));
  if (edited !== undefined || digestOf(name) !== digest)
    problems.push(`${edited ?? 'An input'} was changed during this run; run make release again.`);
  if (problems.length === 0) {
    const files = parts[name].gates.flatMap((each) => [...sumsOfPackage(sums, tarballName(each))]);
    const date = new Date().toISOString().slice(0, 10);
    const pass = { version, digest, date, tests, ...(tools.length > 0 && { tools }) };
    record.add(name, { ...pass, files: Object.fromEntries(files) });
  }
  keepPackages();
  const minutes = `${((performance.now() - startMs) / 60_000).toFixed(0)} minutes`;
  const success = `has passed ${tests} tests in ${minutes}. Commit ${RECORD} and ${SUPPORT_PAGE}.`;
  const verdict = problems.length === 0 ? success : `has FAILED after ${minutes}.`;
  console.log([...problems, `The part ${name} ${verdict}`].join('\n'));
  return problems.length === 0;
}

async function runParts(named: readonly PartName[]): Promise<boolean> {
  const narrowing = Object.keys(process.env).find(
    (name) => NARROWING.test(name) && process.env[name],
  );
  if (narrowing)
    throw new ToolError(`a part must run whole; unset ${narrowing}, or select tests with SUITE`);
  const due = (): PartName[] => partNames.filter((name) => !record.isCurrent(name));
  let hasPassed = true;
  for (const name of named.length > 0 ? named : due()) {
    try {
      if (!(await runPart(name))) hasPassed = false;
    } catch (error) {
      console.error(`The part ${name} has FAILED:`, error);
      hasPassed = false;
    }
  }
  const left = due();
  console.log(
    left.length > 0
      ? `The release is NOT complete. These parts are not current: ${left.join(', ')}.`
      : 'The release is complete: all parts are current.',
  );
  return hasPassed;
}

try {
  const list = { type: 'string', default: '' } as const;
  const options = { parts: list, packages: list };
  const { values, positionals: words } = parseArgs({ options, allowPositionals: true });
  const named = chooseParts(values.parts.match(/\S+/g) ?? []);
  const subjects = values.packages.replaceAll('@backtab/', '').match(/\S+/g) ?? [];
  requireLevels();
  cleanUpOnSignals();
  const hasPassed = await (subjects.length + words.length === 0
    ? runParts(named)
    : runSome(chooseGroups(named, subjects, words)));
  process.exitCode = hasPassed ? 0 : 1;
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  console.error(`backtab: ${error.message}`);
  process.exitCode = 1;
}
