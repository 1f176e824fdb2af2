/** `node manual.ts COMMIT PAGE FILE-OR-BEGINNING`: takes an example from the manual of a release. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { blocksOf } from '../packages/docs/blocks.ts';

const [commit, page = '', wanted = ''] = process.argv.slice(2);
const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
const blocks = blocksOf(page, execFileSync('git', ['show', `${commit}:docs/${page}.md`], options));
const named = blocks.find(({ file }) => file === wanted);
const block = named ?? blocks.find(({ text }) => text.startsWith(wanted));
if (block === undefined) throw new Error(`${page} of ${commit} has no example ${wanted}`);
if (named === undefined) process.stdout.write(block.text);
else {
  mkdirSync(dirname(wanted), { recursive: true });
  writeFileSync(wanted, block.text);
}
