import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';

const root = resolve(import.meta.dirname, '../../..');

const CONSUMER = `
import { openDisk, spawn, type ExitStatus, type Node, type SpawnOptions } from 'backtab';
import { adapt } from 'backtab/adapt';

const options: SpawnOptions = { program: new URL('http://localhost/p.wasm'), disk: 'data' };
export async function run(binary: Uint8Array<ArrayBuffer>): Promise<ExitStatus> {
  const node: Node = spawn({ ...options, program: await adapt(binary, () => Promise.reject(new Error())) });
  const { ip }: { readonly ip: string } = await node.started;
  console.log(ip);
  const archive: ReadableStream<Uint8Array> = openDisk('data').export();
  await archive.cancel();
  // @ts-expect-error an option that does not exist must be a type error, so the types are there
  spawn({ program: 'p.wasm', disc: 'data' });
  return node.exited;
}
`;

test('the packed npm package holds its modules and its types, and nothing else', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-package-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const packed: unknown = JSON.parse(
    execFileSync(
      'npm',
      ['pack', '--json', '--silent', '--ignore-scripts', '--pack-destination', directory],
      {
        cwd: join(root, 'shim'),
        encoding: 'utf8',
      },
    ),
  );
  assert.ok(Array.isArray(packed));
  // cast: what \`npm pack --json\` prints, by its documentation.
  const { filename, files } = packed[0] as { filename: string; files: { path: string }[] };
  const paths = files.map(({ path }) => path);
  for (const path of [
    'dist/index.js',
    'dist/worker.js',
    'dist/service-worker.js',
    'dist/adapt.js',
    'dist/nats.js',
    'dist/fetch.js',
    'dist/sharing.js',
    'package.json',
  ]) {
    assert.ok(paths.includes(path), path);
  }
  assert.deepEqual(
    paths.filter((path) => !path.startsWith('dist/') && path !== 'package.json'),
    [],
  );

  const installed = join(directory, 'node_modules/backtab');
  mkdirSync(installed, { recursive: true });
  execFileSync('tar', ['-xzf', join(directory, filename), '-C', installed, '--strip-components=1']);
  // Lint sees imports, but not the scripts that the shim starts.
  for (const path of paths.filter((each) => /\.[cm]?js$/.test(each)))
    assert.ok(
      !readFileSync(join(installed, path), 'utf8').includes('build/cli'),
      `${path} needs the tool`,
    );
  // Service workers can import nothing, and fail if a development server makes them try.
  const serviceWorker = readFileSync(join(installed, 'dist/service-worker.js'), 'utf8');
  assert.doesNotMatch(serviceWorker, /\bimport\s*\(/);
  writeFileSync(join(directory, 'consumer.mts'), CONSUMER);
  const compilerOptions = {
    target: 'ES2024',
    module: 'NodeNext',
    lib: ['ES2024', 'DOM', 'DOM.AsyncIterable'],
    types: [],
    strict: true,
    noEmit: true,
  };
  writeFileSync(
    join(directory, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['consumer.mts'] }),
  );
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  execFileSync(process.execPath, [tsc, '-p', directory], { stdio: 'inherit' });
});

test("the bundled tool has the files of its encoder, which a checkout's toolchain never loads", (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-package-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'core.wasm'), '\0asm\x01\0\0\0');
  const step = join(root, 'build/cli/link/component.mjs');
  execFileSync(process.execPath, [step, 'core.wasm', 'component.wasm'], { cwd: directory });
  assert.ok(
    readFileSync(join(directory, 'component.wasm'), 'latin1').startsWith('\0asm\r\0\x01\0'),
  );
});

test('the package backtab holds the manual, and every file to which its README links', () => {
  const args = ['pack', '--dry-run', '--json', '--silent', '--ignore-scripts'];
  const listing = execFileSync('npm', args, { cwd: root, encoding: 'utf8' });
  const [{ files }] = JSON.parse(listing) as [{ files: { path: string }[] }];
  const packed = new Set(files.map(({ path }) => path));
  const links = readFileSync(join(root, 'README.md'), 'utf8').match(/(?<=\]\()(?!https:)[^)#]+/g);
  const wanted = [...(links ?? assert.fail()), ...globSync('docs/**/*.md', { cwd: root })];
  assert.deepEqual(
    wanted.filter((path) => !packed.has(path)),
    [],
  );
});
