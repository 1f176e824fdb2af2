// @ts-check
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const undici = dirname(createRequire(import.meta.url).resolve('undici/package.json'));

/**
 * Writes the names and licences of the packages that bundles contain, which have to go along with them.
 *
 * @param {readonly Pick<import('esbuild').BuildResult, 'metafile'>[]} results what esbuild returned
 * @param {string} file where to write them
 */
export function writeNotices(results, file) {
  const directories = new Set();
  for (const { metafile } of results) {
    for (const input of Object.keys(metafile?.inputs ?? {})) {
      const [directory] = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input) ?? [];
      if (directory !== undefined) directories.add(directory);
      // This module is made from a file of that package.
      if (input.endsWith('generated/llhttp.ts')) directories.add(undici);
    }
  }
  const notices = [...directories].sort().map((directory) => {
    const { name, version, license } = JSON.parse(
      readFileSync(join(directory, 'package.json'), 'utf8'),
    );
    const texts = readdirSync(directory).filter((entry) => /^(licen[cs]e|notice)/i.test(entry));
    const text = texts.map((entry) => readFileSync(join(directory, entry), 'utf8').trim());
    return [`${name} ${version} (${license})`, ...text].join('\n\n');
  });
  const separator = `\n\n${'-'.repeat(80)}\n\n`;
  writeFileSync(file, `${notices.join(separator)}\n`);
}
