/**
 * Runs tests, three parts at a time. It ends with the times of the parts, what was skipped or failed and
 * why, and one line `N passed, N failed, N skipped`.
 *
 *     node tests/run.ts                       every tier of tiers.ts
 *     node tests/run.ts check                 the developer's loop
 *     node tests/run.ts unit disk tests/redis   a tier, an area and a path; see support/selection.ts
 *
 * It builds what they need in the background. Browser tests wait for much of their time, so a third part
 * uses what two leave of two cores. `BACKTAB_TEST_JOBS=1` runs one after the other.
 */
import { runParts } from './support/runner.ts';
import { select } from './support/selection.ts';
import { isLong } from './support/settings.ts';
import { tiers } from './tiers.ts';

const words = process.argv.slice(2);
const unknown = words.find((word) => select([word], isLong()).length === 0);
if (unknown !== undefined) {
  const names = Object.keys(tiers).join(', ');
  console.error(`no test matches "${unknown}"; name a tier (${names}), a folder or a file`);
  process.exit(2);
}
const chosen = select(words.length === 0 ? Object.keys(tiers) : words, isLong());
process.exitCode = (await runParts(chosen)) ? 0 : 1;
