/** Adds the notices to a bundle that its publisher has to distribute. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defaultToolchain } from '../../../builder/toolchain/prebuilt.ts';
import { MAX_FILE_SIZE, split, type SiteFiles } from './site-files.ts';

/** The package `backtab`, or the checkout. The tool is in its build/cli. */
const root = fileURLToPath(new URL('../..', import.meta.url));

const MUSL = 'licenses/musl.txt';

/** Adds backtab's license, and that of musl, which each program that backtab compiles contains. */
export function addOwnLicenses(site: SiteFiles): void {
  site.all.set('licenses/LICENSE', readFileSync(join(root, 'LICENSE')));
  // A release has the notice itself. Any other build gets it with its toolchain.
  const toolchains = [
    process.env['BACKTAB_TOOLCHAIN'] || join(root, '.toolchain'),
    defaultToolchain(),
  ];
  const notice = [root, ...toolchains.flatMap((each) => [each, join(each, 'sysroot/share')])]
    .map((directory) => join(directory, 'licenses/musl'))
    .find(existsSync);
  if (notice !== undefined) site.all.set(MUSL, readFileSync(notice));
}

/** Adds the notices of a server package. Those of version 0.1.0 have sources in place of SOURCE.txt. */
export function addPackageLicenses(site: SiteFiles, name: string, directory: string): void {
  const folder = `licenses/${name.replace('@', '').replace('/', '-')}`;
  for (const each of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    const path = join(each.parentPath, each.name);
    const inside = relative(directory, path).replaceAll('\\', '/');
    if (each.isFile() && /^(LICENSE|THIRD-PARTY-NOTICES|SOURCE\.txt|source\/)/.test(inside))
      addInParts(site, `${folder}/${inside}`, readFileSync(path));
  }
}

/** People download these files, so one that has to be split gets a note. */
function addInParts(site: SiteFiles, path: string, content: Uint8Array): void {
  if (content.length <= MAX_FILE_SIZE) return void site.all.set(path, content);
  const parts = split(content).map(
    (part, index) => [`${path}.${String(index + 1).padStart(3, '0')}`, part] as const,
  );
  for (const part of parts) site.all.set(...part);
  const names = parts.map(([each]) => `"${basename(each)}"`).join(' ');
  site.all.set(
    `${path}.txt`,
    `This file is split. To join it, run:\ncat ${names} > "${basename(path)}"\n`,
  );
}

/** What the site lacks and its publisher has to add, one sentence for each. */
export function licenseReminders(site: SiteFiles): string[] {
  const reminders = [...site.all]
    .filter(([path]) => path.endsWith('/SOURCE.txt'))
    .map(([path, text]) => {
      const archive = /\S+-source\.tar/.exec(Buffer.from(text).toString())?.[0] ?? 'its source';
      return `The site has a copyleft program; publish ${archive} with it, as ${path} describes.`;
    });
  if (!site.all.has(MUSL))
    reminders.push(
      'The site lacks the notice of musl, which C and C++ programs need; run "backtab setup" and bundle again.',
    );
  return reminders;
}
