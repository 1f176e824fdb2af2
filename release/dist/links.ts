import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** A link or an image with a relative path. Its text may contain code, but no bracket. */
const LINK = /!?\[([^[\]\n]+)\]\((?![a-z]+:|#)([^)#\s]+)(?:#[^)]*)?\)/g;

/** In a package's pages, replaces each link to a file that only a checkout has by the path of that file. */
export function replaceMissingLinks(directory: string): void {
  for (const page of globSync('**/*.md', { cwd: directory })) {
    const replace = (link: string, text: string, target: string): string => {
      const path = join(dirname(page), target);
      return existsSync(join(directory, path)) ? link : `${text} (\`${path}\` in a checkout)`;
    };
    // The odd pieces are code blocks.
    const pieces = readFileSync(join(directory, page), 'utf8').split(/(^```[^]*?^```)/m);
    const replaced = pieces.map((each, index) => (index % 2 ? each : each.replace(LINK, replace)));
    writeFileSync(join(directory, page), replaced.join(''));
  }
}
