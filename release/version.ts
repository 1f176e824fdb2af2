/**
 * Copies the version of package.json to the files that cannot read it there: the runtime's own manifest,
 * and the names of tarballs in docs and examples. `npm version` runs this.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../builder/checkout.ts';
import { version } from './dist/manifest.ts';

const IN_MANIFEST = /(?<="name": "backtab",\s+"version": ")[^"]+/g;
const IN_TARBALL = /(?<=\bbacktab-([\w.]+-)*)\d+\.\d+\.\d+(-[\w.]+)?(?=\.tgz)/g;

/** The files that name another version than this one, each with its corrected text. */
export function outdatedFiles(wanted: string): Map<string, string> {
  const args = ['ls-files', '*.md', '*package.json', 'package-lock.json', ':!CHANGELOG.md'];
  const files = execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trimEnd().split('\n');
  const outdated = new Map<string, string>();
  for (const file of files) {
    const text = readFileSync(join(root, file), 'utf8');
    const corrected = text.replaceAll(IN_MANIFEST, wanted).replaceAll(IN_TARBALL, wanted);
    if (corrected !== text) outdated.set(file, corrected);
  }
  return outdated;
}

if (import.meta.main) {
  for (const [file, text] of outdatedFiles(version)) writeFileSync(join(root, file), text);
}
