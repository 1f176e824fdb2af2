/** Set-up: quiet when there is nothing to do, and with a wasi-sdk in place of Debian's parts. */
import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { test } from 'node:test';
import {
  driverFor,
  drivers,
  lean,
  programs,
  root,
  run,
  runOk,
  runProgram,
  temporaryDirectory,
} from './support.ts';
import { configuration, makeWasiSdk } from './wasi-sdk.ts';

const setup = join(root, 'sdk/setup.sh');

test('a second set-up does and says nothing', async () => {
  const parts = ['bin/backtab-c++', 'runtime', 'driver.conf', 'versions', 'sysroot'];
  const times = () => parts.map((part) => statSync(join(root, '.toolchain', part)).mtimeMs);
  const before = times();
  const { stdout, stderr } = await runOk(setup, []);
  assert.equal(stdout + stderr, '');
  assert.deepEqual(times(), before);
});

test('an unknown component is named', async () => {
  const { status, stderr } = await run(setup, ['kitchen']);
  assert.equal(status, 1);
  assert.match(stderr, /no component 'kitchen'/);
});

test('the versions in use are recorded', () => {
  const versions = readFileSync(join(root, '.toolchain/versions'), 'utf8');
  for (const part of ['clang', 'wasi-libc', 'libc++'])
    assert.match(versions, new RegExp(`^${part.replaceAll('+', '\\+')}: .+`, 'm'));
});

test('the project’s tools run in the Node.js of this machine, of conda-forge, or of npm', async (t) => {
  const checkout = temporaryDirectory(t);
  const tools = join(checkout, 'tools');
  const link = join(checkout, 'node_modules/.bin/node');
  for (const path of [tools, join(link, '..')]) mkdirSync(path, { recursive: true });
  for (const file of ['setup.sh', 'setup']) {
    cpSync(join(root, 'sdk', file), join(checkout, 'sdk', file), { recursive: true });
  }
  for (const file of ['package-lock.json', 'node_modules/.package-lock.json']) {
    writeFileSync(join(checkout, file), '');
  }
  const tool = (name: string, script: string): void =>
    writeFileSync(join(tools, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const setUp = async (): Promise<string> => {
    rmSync(link, { force: true });
    const env = { PATH: `${tools}${delimiter}${process.env['PATH'] ?? ''}`, BACKTAB_TOOLCHAIN: '' };
    const { stderr } = await runOk(join(checkout, 'sdk/setup.sh'), ['npm'], { env });
    assert.equal((await runOk(join(checkout, 'sdk/setup.sh'), ['npm'], { env })).stderr, '');
    assert.ok(existsSync(link));
    return stderr;
  };

  tool('node', `exec '${process.execPath}' "$@"`);
  assert.equal(await setUp(), '');
  assert.equal(realpathSync(link), realpathSync(process.execPath));

  // What is said of a Node.js that knows neither TypeScript nor waiting programs.
  tool('node', 'exit 0');
  const make = 'mkdir -p "$to/bin" && : >"$to/bin/node" && chmod +x "$to/bin/node"';
  const prefix = 'while [ "$1" != --prefix ]; do shift; done; to=$2';
  tool('micromamba', `${prefix}; ${make}`);
  tool('npm', `${prefix}; for to; do :; done; to=$2/node_modules/\${to%@*}; ${make}`);
  assert.match(await setUp(), /^backtab: installing Node\.js \S+ from conda-forge .*\n$/);
  assert.equal(realpathSync(link), join(realpathSync(checkout), '.toolchain/node/bin/node'));

  assert.equal(await setUp(), '');

  // As after an installer that was interrupted.
  rmSync(join(checkout, '.toolchain/stamps/node'));
  tool('micromamba', 'echo "error: no such package" >&2; exit 1');
  assert.match(
    await setUp(),
    /could not install Node\.js: error: no such package .*\n.* from npm /,
  );
  assert.match(realpathSync(link), /node_modules\/node-linux-\w+\/bin\/node$/);
});

/** The package that set-up would get from Debian, made of what it got. */
async function packWasiLibc(directory: string): Promise<string> {
  const tree = join(directory, 'tree');
  for (const part of ['include', 'lib']) {
    const path = join(part, 'wasm32-wasip2');
    cpSync(join(root, '.toolchain/sysroot', path), join(tree, 'usr', path), { recursive: true });
  }
  mkdirSync(join(tree, 'DEBIAN'));
  writeFileSync(
    join(tree, 'DEBIAN/control'),
    'Package: wasi-libc\nVersion: 0.0~git20260423\nArchitecture: all\nMaintainer: none\nDescription: none\n',
  );
  const file = join(directory, 'wasi-libc_0.0_all.deb');
  await runOk('dpkg-deb', ['-Znone', '--build', tree, file]);
  return file;
}

/** Gives a toolchain the driver, which is the same for each and takes the longest to build. */
function copyDriver(toolchain: string): void {
  for (const part of ['bin', 'stamps/driver']) {
    const options = { recursive: true, preserveTimestamps: true, verbatimSymlinks: true };
    cpSync(join(root, '.toolchain', part), join(toolchain, part), options);
  }
}

test('a toolchain without libc++ is not taken for a finished one', async (t) => {
  const directory = temporaryDirectory(t);
  const tools = join(directory, 'tools');
  const requests = join(directory, 'requests');
  mkdirSync(tools);
  writeFileSync(
    join(tools, 'apt-get'),
    `#!/bin/sh
case "$*" in
  indextargets*) echo mirror ;;
  *update) ;;
  *"download wasi-libc") cp ${await packWasiLibc(directory)} . ;;
  *) echo "$*" >> ${requests}; echo "E: no such package" >&2; exit 100 ;;
esac
`,
    { mode: 0o755 },
  );
  writeFileSync(join(tools, 'apt-cache'), '#!/bin/sh\necho Version: 1\n', { mode: 0o755 });
  const toolchain = join(directory, 'my toolchain');
  copyDriver(toolchain);
  const env = {
    BACKTAB_TOOLCHAIN: toolchain,
    PATH: `${tools}${delimiter}${process.env['PATH'] ?? ''}`,
  };
  for (const attempt of [1, 2]) {
    const { status, stderr } = await run(setup, [], { env });
    assert.equal(status, 1);
    assert.match(stderr, /the sources of libc\+\+ could not be downloaded .* try again later/);
    assert.ok(!existsSync(join(toolchain, 'stamps/sysroot')));
    const asked = readFileSync(requests, 'utf8');
    assert.equal(asked.match(/download wasi-libc emscripten$/gm)?.length, attempt);
    assert.ok((asked.match(/source .*llvm-toolchain-\d+=1$/gm)?.length ?? 0) >= attempt);
  }
});

test('a download is tried again with new package lists, and its failure has a cause', async (t) => {
  if (process.getuid?.() !== 0) {
    t.skip('only root reads new package lists');
    return;
  }
  const directory = temporaryDirectory(t);
  const mirror = join(directory, 'nats-server_1_all.deb');
  writeFileSync(
    join(directory, 'apt-get'),
    `#!/bin/sh
case "$*" in
  *update) [ ! -e ${mirror} ] || touch ${directory}/lists ;;
  *) [ -e ${directory}/lists ] && cp ${mirror} . || { echo "E: 404 Not Found" >&2; exit 100; } ;;
esac
`,
    { mode: 0o755 },
  );
  const toolchain = join(directory, 'toolchain');
  const env = {
    BACKTAB_TOOLCHAIN: toolchain,
    PATH: `${directory}${delimiter}${process.env['PATH'] ?? ''}`,
  };
  const { status, stderr } = await run(setup, ['nats'], { env });
  assert.equal(status, 1);
  assert.match(stderr, /nats-server could not be downloaded .* try again: 404 Not Found/);
  // Any package will do.
  cpSync(await packWasiLibc(directory), mirror);
  await runOk(setup, ['nats'], { env });
  assert.ok(existsSync(join(toolchain, 'nats/usr')));
});

/** The output of a program that the toolchain of `env` makes of a source. */
async function outputWith(
  env: Record<string, string>,
  directory: string,
  source: string,
): Promise<string> {
  const program = join(directory, 'program.wasm');
  const driver = basename(driverFor(source));
  // A C library that the program names must not come before what completes it.
  const args = [lean, '-D_GNU_SOURCE', join(root, source), '-lc', '-o', program];
  await runOk(join(env['BACKTAB_TOOLCHAIN'] ?? join(root, '.toolchain'), 'bin', driver), args, {
    env,
  });
  const { stdout, outcome } = await runProgram(program);
  assert.deepEqual(outcome, { kind: 'exit', status: 0 }, source);
  return stdout;
}

/** Compiles sources of `sdk/tests/libc` to objects. */
async function compileMembers(directory: string, ...names: string[]): Promise<string[]> {
  const sources = names.map((name) => join(root, 'sdk/tests/libc', name));
  await runOk(drivers.cc, ['-D_GNU_SOURCE', '-O2', '-c', ...sources], { cwd: directory });
  return names.map((name) => join(directory, name.replace(/c$/, 'o')));
}

test('a wasi-sdk takes the place of compiler and libraries, and its C library changes no program', async (t) => {
  const directory = temporaryDirectory(t);
  const sdk = join(directory, 'wasi-sdk');
  const toolchain = join(directory, 'my toolchain');
  // Its C library knows duplicates of descriptors, as newer ones do, and has functions that do otherwise.
  const members = ['duplicates.c', 'otherwise.c', 'caller.c'];
  await makeWasiSdk(sdk, '33.0', await compileMembers(directory, ...members));
  copyDriver(toolchain);
  const env = { WASI_SDK_PATH: sdk, BACKTAB_TOOLCHAIN: toolchain };
  // Nothing of it is newer than what was tested.
  const { stderr } = await runOk(setup, [], { env });
  assert.equal(stderr, 'backtab: building the runtime library\n');
  const theirs = configuration(toolchain);
  assert.equal(theirs.get('wasi-sdk'), sdk);
  assert.equal(theirs.get('clang'), join(sdk, 'bin/clang'));
  assert.equal(theirs.get('sysroot'), join(sdk, 'share/wasi-sysroot'));

  const program = join(directory, 'exceptions.wasm');
  const args = [lean, '-std=c++20', join(programs, 'exceptions.cc'), '-o', program];
  await runOk(join(toolchain, 'bin/backtab-c++'), args, { env });
  const { stdout, outcome } = await runProgram(program);
  assert.match(stdout, /^destroyed even\n[^]*bad cast\n$/);
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });

  assert.equal(await outputWith(env, directory, 'sdk/compat/probe.c'), 'works\n');
  const source = 'tests/conformance/file-descriptors.cc';
  assert.equal(await outputWith(env, directory, source), await outputWith({}, directory, source));
  assert.equal(
    await outputWith(env, directory, 'sdk/tests/libc/program.c'),
    'libc: 1\npipe: 0\nwrite: 3\nread: 3 abc\ndup: 1\n',
  );

  // A driver that was set up with something else says so instead of using the wrong one.
  const mismatch = await run(drivers.cxx, ['--version'], { env });
  assert.equal(mismatch.status, 1);
  assert.match(mismatch.stderr, /WASI_SDK_PATH is set, .* run \.\/backtab setup/);

  // A newer one in the same place is tried, until that goes well.
  writeFileSync(join(sdk, 'VERSION'), '99.0\n');
  const news = 'backtab: wasi-sdk 99 is newer than the newest that was tested, 33';
  const badHost = `case $1 in */jco) echo pipe does not work ;; *) exec '${process.execPath}' "$@" ;; esac`;
  writeFileSync(join(directory, 'node'), `#!/bin/sh\n${badHost}\n`, { mode: 0o755 });
  const PATH = `${directory}${delimiter}${process.env['PATH'] ?? ''}`;
  assert.equal(
    (await runOk(setup, [], { env: { ...env, PATH } })).stderr,
    `backtab: building the runtime library\n${news}: pipe does not work; set WASI_SDK_PATH to a wasi-sdk 33\n`,
  );
  assert.equal((await runOk(setup, [], { env })).stderr, `${news}: a short trial went well\n`);
  assert.equal((await runOk(setup, [], { env })).stderr, '');
});

test('a WASI_SDK_PATH that is none is named', async (t) => {
  const directory = temporaryDirectory(t);
  const env = { WASI_SDK_PATH: directory, BACKTAB_TOOLCHAIN: join(directory, 'toolchain') };
  const { status, stderr } = await run(setup, [], { env });
  assert.equal(status, 1);
  assert.match(stderr, /WASI_SDK_PATH is no wasi-sdk: it has no bin\/clang/);
});
