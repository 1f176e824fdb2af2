/**
 * Adds modernc.org/sqlite to the standard library, below `backtab/`. There it needs no entry in go.mod or
 * vendor, changes none of a project's versions, and is compiled once for all projects.
 */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { digest } from '../digest.ts';
import { ToolError } from '../errors.ts';
import { openStore } from '../store.ts';
import { closure } from '../toolchain/closures.ts';
import { downloadAll, testedFiles, unpack } from '../toolchain/debian.ts';
import { packagesOf } from './libraries.ts';
import type { Go } from './overlay.ts';

export const goSqlite = closure(
  'go-sqlite',
  'golang-modernc-sqlite-dev',
  /^golang-(modernc-\w+|.*-(mathutil|bigfft|humanize|google-uuid|x-exp|x-sys))-dev/,
);

const UPSTREAM = 'modernc.org/sqlite/lib';

/** The import path of SQLite's C interface. */
export const LIBRARY = `backtab/${UPSTREAM}`;

const UNKNOWN = `Debian's ${UPSTREAM} has an unknown form; update backtab`;

/**
 * Undoes SQLITE_LIKE_DOESNT_MATCH_BLOBS, since Go stores every []byte as a BLOB. The search of an index for
 * a prefix would still skip them, so it is turned off.
 */
function letPatternsMatchBlobs(file: string): void {
  let text = fs.readFileSync(file, 'utf8');
  for (const condition of [
    /(\nfunc _likeFunc\(.*(?:\n\t.*)*?\n\tif ).*SQLITE_BLOB\)(?= \{)/,
    /(&& )_isLikeOrGlob\(.*?\) != 0/,
  ]) {
    if (!condition.test(text)) throw new ToolError(UNKNOWN);
    text = text.replace(condition, '$1false');
  }
  fs.writeFileSync(file, text);
}

async function addLibrary(go: Go, root: string): Promise<void> {
  console.error('backtab: preparing modernc.org/sqlite from Debian (26 MB)');
  const debian = join(root, 'debian');
  for (const { path } of await downloadAll(goSqlite)) await unpack(path, debian);
  const variables = {
    GOROOT: go.root,
    GOPATH: join(debian, 'usr/share/gocode'),
    GO111MODULE: 'off',
    GOFLAGS: '-mod=',
    GOTOOLCHAIN: 'local',
    GOOS: 'linux',
    GOARCH: 'riscv64',
    CGO_ENABLED: '0',
  };
  const packages = packagesOf({ program: go.command, flags: [], variables }, ['-deps', UPSTREAM]);
  const paths = packages.map(({ ImportPath }) => ImportPath);
  if (!paths.includes(UPSTREAM) || packages.some(({ GoFiles }) => !GoFiles))
    throw new ToolError(UNKNOWN);
  const imports = new RegExp(`"(${paths.join('|')})"`, 'g');
  for (const { ImportPath, Dir, GoFiles = [], SFiles = [] } of packages) {
    const folder = join(root, 'src/backtab', ImportPath);
    fs.mkdirSync(folder, { recursive: true });
    for (const name of [...GoFiles, ...SFiles]) {
      const text = fs.readFileSync(join(Dir, name), 'utf8');
      fs.writeFileSync(join(folder, name), text.replace(imports, '"backtab/$1"'));
    }
  }
  letPatternsMatchBlobs(join(root, 'src', LIBRARY, 'sqlite_linux_riscv64.go'));
  fs.renameSync(join(debian, 'usr/share/doc'), join(root, 'src/backtab/licenses'));
  fs.rmSync(debian, { recursive: true });
}

/** A GOROOT of links. An overlay would not do, since the assembler and vet run in a package's directory. */
export function rootWithSqlite(go: Go): Promise<string> {
  const key = digest(
    go.root,
    go.version,
    String(addLibrary),
    String(letPatternsMatchBlobs),
    JSON.stringify([testedFiles(goSqlite)]),
  );
  return openStore().entry('go', key, async (draft) => {
    await addLibrary(go, draft);
    for (const folder of ['', 'src']) {
      for (const name of fs.readdirSync(join(go.root, folder)))
        if (name !== 'src') fs.symlinkSync(join(go.root, folder, name), join(draft, folder, name));
    }
  });
}
