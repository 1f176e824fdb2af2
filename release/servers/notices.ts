/** Writes what a server's package says about itself and owes to the projects in it. */
import { isUtf8 } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { root, toolchain } from '../dist/files.ts';
import { ports } from '../../builder/gallery.ts';

/** How the BSD, MIT, ISC and zlib licenses begin. */
const GRANT = /Redistribution and use|Permission (is (hereby )?granted|to use)/;

/** Old sources are in Latin-1. */
function readText(...path: string[]): string {
  const bytes = readFileSync(join(...path));
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
}

/** A copyleft license requires the sources to accompany the program. */
function isCopyleft({ license }: Recipe): boolean {
  return license.includes('GPL');
}

function section(title: string, text: string): string {
  return `${'='.repeat(78)}\n${title}\n${'='.repeat(78)}\n\n${text.trimEnd()}\n\n`;
}

/** What a package records of a source that is compiled into it. */
export interface SourceRecord {
  readonly title: string;
  readonly license: string;
  /** The Debian release and package. */
  readonly release: string;
  readonly package: string;
  readonly version: string;
  readonly archive: string;
  readonly sha256: string;
}

/** Describes the archive that a port is built from, which may be newer than the one that its recipe names. */
export async function describeSource(recipe: Recipe): Promise<SourceRecord> {
  const { name, title, license, licenseFiles, source } = recipe;
  const file = await ports.source(recipe);
  if (source === undefined || file === undefined || license === '' || licenseFiles.length === 0) {
    throw new Error(
      `to be released, the port ${name} has to set package, license and license_files`,
    );
  }
  const { version, file: archive, sha256 } = file;
  return {
    title,
    license,
    release: source.release,
    package: source.name,
    version,
    archive,
    sha256,
  };
}

/** A port's license files, and each different license that the comments of its code state. */
export async function noticesOf(recipe: Recipe): Promise<string> {
  const title = `${recipe.title} ${(await describeSource(recipe)).version}`;
  const sources = mkdtempSync(join(tmpdir(), 'backtab-notices-'));
  try {
    await ports.unpack(recipe, sources);
    const comments = new Map<string, string>();
    for (const file of recipe.code === '' ? [] : globSync(recipe.code, { cwd: sources }).sort()) {
      for (const [comment] of readText(sources, file).matchAll(/\/\*[^]*?\*\//g)) {
        if (!GRANT.test(comment)) continue;
        const key = comment.replace(/^[^]*?(?=Copyright)/, '').replace(/\W+/g, ' ');
        if (!comments.has(key)) comments.set(key, section(`${title}: ${file}`, comment));
      }
    }
    const texts = recipe.licenseFiles.map((file) =>
      section(`${title}: ${file}`, readText(sources, file)),
    );
    return [...texts, ...comments.values()].join('');
  } finally {
    rmSync(sources, { recursive: true });
  }
}

/** Archives files with the same bytes on every machine. */
function archive(target: string, directory: string, ...paths: string[]): void {
  const options = [
    '--sort=name',
    '--mtime=@0',
    '--owner=0',
    '--group=0',
    '--numeric-owner',
    '--exclude=*.ts',
    '--mode=go=rX,u+rw',
  ];
  const tar = execFileSync('tar', ['-c', ...options, '-C', directory, ...paths], {
    maxBuffer: 1 << 30,
  });
  writeFileSync(target, gzipSync(tar, { level: 9 }));
}

async function readmeOf(server: Recipe, upstreams: readonly Recipe[]): Promise<string> {
  const { name, title, example, folder } = server;
  const own = existsSync(join(folder, 'package.md')) ? `${readText(folder, 'package.md')}\n` : '';
  const rows = (await Promise.all(upstreams.map(describeSource))).map(
    (each) => `| ${each.title} | ${each.version} | ${each.license} | \`${each.sha256}\` |`,
  );
  const sources = upstreams.some(isCopyleft)
    ? ' `source/` has the sources of the parts under the GPL, and the scripts that built them; the package `backtab` has the toolchain.'
    : '';
  return `# @backtab/${name}

${title}, compiled to WebAssembly from unmodified source. It runs in a web page, and in Node.js 24 or newer without Docker.

\`\`\`js
import { start } from '@backtab/${name}';

const server = await start(${example});
console.log(server.url);
await server.stop();
\`\`\`

In Node.js, ordinary clients connect to \`server.url\`. In a page, \`server.connect()\` opens a TCP connection. Without the option \`disk\`, nothing is stored. \`server.snapshot()\` captures the data, for \`start({ from })\` and \`server.restore()\`. \`index.d.ts\` and \`options.d.ts\` describe all options.

${own}## Licenses

| Project | Version | License | SHA-256 of its archive |
|---|---|---|---|
${rows.join('\n')}

These are the upstream sources of Debian's packages, which \`sources\` in \`package.json\` names. \`toolchain.txt\` has the versions of the compiler and the C library. \`THIRD-PARTY-NOTICES.txt\` has their licenses, and those of the C library.${sources} backtab's own code is under Apache-2.0. The projects' authors do not maintain or endorse this package.
`;
}

/** Adds the README, the licenses, and the sources that a license asks for. */
export async function stageNotices(
  server: Recipe,
  upstreams: readonly Recipe[],
  directory: string,
): Promise<void> {
  const licenses = join(toolchain, 'sysroot/share/licenses');
  const runtime = readdirSync(licenses)
    .sort()
    .map((file) => section(`C library and runtime: ${file}`, readText(licenses, file)));
  writeFileSync(
    join(directory, 'THIRD-PARTY-NOTICES.txt'),
    [...(await Promise.all(upstreams.map(noticesOf))), ...runtime].join(''),
  );
  writeFileSync(join(directory, 'README.md'), await readmeOf(server, upstreams));
  copyFileSync(join(toolchain, 'versions'), join(directory, 'toolchain.txt'));
  copyFileSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
  const copyleft = upstreams.filter(isCopyleft);
  if (copyleft.length === 0) return;
  mkdirSync(join(directory, 'source'));
  for (const source of await Promise.all(copyleft.map((each) => ports.source(each)))) {
    if (source !== undefined) copyFileSync(source.path, join(directory, 'source', source.file));
  }
  const recipes = copyleft.map(({ name }) => name);
  archive(
    join(directory, 'source/build-scripts.tar.gz'),
    ports.recipes.directory,
    'port.sh',
    ...recipes,
  );
}
