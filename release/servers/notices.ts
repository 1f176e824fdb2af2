/** Writes what a server's package says about itself and owes to the projects in it. */
import { isUtf8 } from 'node:buffer';
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdtempSync,
  rmSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digest } from '../../builder/digest.ts';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { openStore } from '../../builder/store.ts';
import { root, toolchain } from '../dist/files.ts';
import { ports } from '../../builder/gallery.ts';
import { CLIENT_NOTICES } from './client.ts';
import { checkLinkedLicenses } from './licenses.ts';
import { SOURCE_NOTICE, sourceNotice } from './source.ts';

/** How the BSD, MIT, ISC and zlib licenses begin. */
const GRANT = /Redistribution and use|Permission (is (hereby )?granted|to use)/;

/** Old sources are in Latin-1. */
function readText(...path: string[]): string {
  const bytes = readFileSync(join(...path));
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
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

async function collectNotices(recipe: Recipe): Promise<string> {
  const title = `${recipe.title} ${(await describeSource(recipe)).version}`;
  const sources = mkdtempSync(join(tmpdir(), 'backtab-notices-'));
  try {
    const patches = await ports.unpack(recipe, sources);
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
    if (patches.length > 0)
      texts.push(section(`${title}: patches from Debian`, patches.join('\n')));
    return [...texts, ...comments.values()].join('');
  } finally {
    rmSync(sources, { recursive: true });
  }
}

/** A port's license files, and each different license that the comments of its code state. */
export async function noticesOf(recipe: Recipe): Promise<string> {
  const { title, licenseFiles, code, patches } = recipe;
  const files = (await ports.sourceFiles(recipe)).map(({ file, sha256 }) => [file, sha256]);
  const key = digest(
    JSON.stringify([title, licenseFiles, code, patches, files]),
    readFileSync(import.meta.filename),
    readFileSync(join(root, 'builder/toolchain/patches.ts')),
  );
  const entry = await openStore().entry('notices', key, async (directory) =>
    writeFileSync(join(directory, 'text'), await collectNotices(recipe)),
  );
  return readText(entry, 'text');
}

/** The notices that ports/shared/python-rust.sh has collected. Many crates are in several ports. */
async function crateNotices(recipes: readonly Recipe[]): Promise<Set<string>> {
  const sections = new Set<string>();
  for (const recipe of recipes.filter(({ crates }) => crates !== undefined)) {
    const folder = join(await ports.library(recipe), 'share/notices');
    for (const name of readdirSync(folder).sort()) {
      const text = readText(folder, name);
      sections.add(section(`Rust: ${name}`, text));
      // Debian's notices refer to these files for the full texts.
      for (const [path] of text.matchAll(/\/usr\/share\/common-licenses\/[\w.-]*\w/g))
        sections.add(section(path, readText(path)));
    }
  }
  return sections;
}

async function readmeOf(server: Recipe, upstreams: readonly Recipe[]): Promise<string> {
  const { name, title, example, folder } = server;
  const own = existsSync(join(folder, 'package.md')) ? `${readText(folder, 'package.md')}\n` : '';
  const rows = (await Promise.all(upstreams.map(describeSource))).map(
    (each) => `| ${each.title} | ${each.version} | ${each.license} | \`${each.sha256}\` |`,
  );
  const sources = sourceNotice(server, upstreams)
    ? ' `SOURCE.txt` names the archive with the source of the copyleft programs, which you must offer if you distribute them.'
    : '';
  const patches = upstreams.flatMap((each) => globSync('*.patch', { cwd: each.folder }));
  const ours = patches.length === 0 ? 'none of ours' : `backtab's \`${patches.join('`, `')}\``;
  return `# @backtab/${name}

${title}, compiled to WebAssembly with Debian's security patches and ${ours}. It runs in a web page, and in Node.js 26 or newer without Docker.

\`\`\`js
import { start } from '@backtab/${name}';

const server = await start(${example});
console.log(server.url);
await server.stop();
\`\`\`

In Node.js, ordinary clients connect to \`server.url\`. In a page, \`server.connect()\` opens a TCP connection. Without the option \`disk\`, nothing is stored. \`server.snapshot()\` captures the data, for \`start({ from })\` and \`server.restore()\`. \`index.d.ts\` and \`ServerOptions\` of \`backtab/server\` describe all options.

${own}## Licenses

| Project | Version | License | SHA-256 of its archive |
|---|---|---|---|
${rows.join('\n')}

These are the upstream sources of Debian's packages, which \`sources\` in \`package.json\` names. \`toolchain.txt\` has the versions of the compiler and the C library. \`THIRD-PARTY-NOTICES.txt\` has the licenses, and names the patches.${sources} backtab's own code is under Apache-2.0, in part with the LLVM exception. The projects' authors do not maintain or endorse this package.
`;
}

/** Adds the README, the licenses, and the name of the source archive if a license asks for one. */
export async function stageNotices(
  server: Recipe,
  upstreams: readonly Recipe[],
  directory: string,
): Promise<void> {
  for (const program of [server, ...upstreams]) checkLinkedLicenses(program);
  const licenses = join(toolchain, 'sysroot/share/licenses');
  const runtime = readdirSync(licenses)
    .sort()
    .map((file) => section(`C library and runtime: ${file}`, readText(licenses, file)));
  const ofPorts = await Promise.all(upstreams.map(noticesOf));
  const client = join(directory, CLIENT_NOTICES);
  if (existsSync(client))
    runtime.push(section('JavaScript libraries of the client', readText(client)));
  rmSync(client, { force: true });
  writeFileSync(
    join(directory, 'THIRD-PARTY-NOTICES.txt'),
    [...ofPorts, ...(await crateNotices(upstreams)), ...runtime].join(''),
  );
  writeFileSync(join(directory, 'README.md'), await readmeOf(server, upstreams));
  copyFileSync(join(toolchain, 'versions'), join(directory, 'toolchain.txt'));
  copyFileSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
  const source = sourceNotice(server, upstreams);
  if (source !== undefined) writeFileSync(join(directory, SOURCE_NOTICE), source);
}
