/** A program cannot leave its directory, whichever functions of WASI it calls. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { DescriptorFlags, OpenFlags, type Descriptor } from '../../generated/filesystem.ts';
import { MODE_ADVICE_OFFSET, MODE_MARK, specialPaths } from '../../wasi/extensions.ts';
import { HostDirectory } from './index.ts';
import {
  FOLLOW,
  list,
  mountScratch,
  outcome,
  READ_WRITE,
  readPath,
  systems,
} from './testing/scratch.ts';

const epoch = { tag: 'timestamp', val: { seconds: 0n, nanoseconds: 0 } } as const;

/** The outcomes of the functions that follow a link at the end of the path. The root must have `file`. */
async function following(root: Descriptor, path: string): Promise<string[]> {
  return [
    await outcome(() => root.statAt(FOLLOW, path)),
    await outcome(() => root.metadataHashAt(FOLLOW, path)),
    await outcome(() => readPath(root, path)),
    await outcome(() => root.openAt(FOLLOW, path, OpenFlags.truncate, READ_WRITE)),
    await outcome(() => root.setTimesAt(FOLLOW, path, epoch, epoch)),
    await outcome(() => root.linkAt(FOLLOW, path, root, 'stolen')),
  ];
}

/** The outcomes of all functions that take a path. */
async function all(root: Descriptor, path: string): Promise<string[]> {
  return [
    ...(await following(root, path)),
    await outcome(() => root.openAt(FOLLOW, path, OpenFlags.create, READ_WRITE)),
    await outcome(() => root.createDirectoryAt(path)),
    await outcome(() => root.symlinkAt('file', path)),
    await outcome(() => root.readlinkAt(path)),
    await outcome(() => root.linkAt(0, 'file', root, path)),
    await outcome(() => root.renameAt('file', root, path)),
    await outcome(() => root.renameAt(path, root, 'stolen')),
    await outcome(() => root.unlinkFileAt(path)),
    await outcome(() => root.removeDirectoryAt(path)),
  ];
}

function assertAll(outcomes: readonly string[], expected: string, path: string): void {
  assert.deepEqual([...new Set(outcomes)], [expected], path);
}

/** What any change of the directory beside the mount would alter. */
function stateOf(outside: string): unknown {
  const { ctimeNs, mtimeNs, size } = fs.statSync(join(outside, 'secret'), { bigint: true });
  return [fs.readdirSync(outside), ctimeNs, mtimeNs, size];
}

for (const system of systems) {
  suite(`with the references of ${system}`, () => {
    test('dots, absolute paths and symbolic links do not lead out', async (t) => {
      const { inside, outside, root } = mountScratch(t, { system });
      const before = stateOf(outside);
      fs.mkdirSync(join(inside, 'a/b'), { recursive: true });
      fs.writeFileSync(join(inside, 'file'), 'own');
      const links = {
        absolute: outside,
        relative: '../outside',
        chain: 'a/b/../../relative',
        'a/b/top': '../..',
        secret: '../outside/secret',
        dangling: '../outside/new',
      };
      for (const [name, target] of Object.entries(links))
        fs.symlinkSync(target, join(inside, name));
      const ways = ['../outside', 'a/../../outside', outside, 'absolute', 'relative', 'chain'];
      for (const way of [...ways, 'a/b/top/../outside', '../inside']) {
        for (const path of [`${way}/secret`, `${way}/new`, `${way}/.`]) {
          assertAll(await all(root, path), 'not-permitted', path);
        }
      }
      for (const path of ['..', 'secret', 'dangling', 'relative/', 'absolute']) {
        assertAll(await following(root, path), 'not-permitted', path);
      }
      const create = (flags: number, how: number) =>
        outcome(() => root.openAt(flags, 'dangling', how, READ_WRITE));
      assert.equal(await create(FOLLOW, OpenFlags.create), 'not-permitted');
      assert.equal(await create(0, OpenFlags.create), 'loop');
      assert.equal(await create(FOLLOW, OpenFlags.create | OpenFlags.exclusive), 'exist');
      // The host would follow a link before a final slash.
      assert.equal(await outcome(() => root.statAt(0, 'relative/')), 'not-permitted');
      assert.equal(await outcome(() => root.renameAt('relative/', root, 'x')), 'not-directory');
      assert.equal(await outcome(() => root.removeDirectoryAt('relative/')), 'not-directory');
      await root.setTimesAt(0, 'secret', epoch, epoch);
      await outcome(() => root.linkAt(0, 'secret', root, 'twin'));
      assert.equal(await readPath(root, 'a/b/top/file'), 'own');
      assert.deepEqual(stateOf(outside), before);
    });

    test('links that the program creates or moves do not lead out', async (t) => {
      const { outside, root } = mountScratch(t, { system });
      await root.createDirectoryAt('a');
      await root.symlinkAt('../outside/secret', 'a/link');
      assert.equal(await outcome(() => readPath(root, 'a/link')), 'no-entry');
      await root.renameAt('a/link', root, 'link');
      assertAll(await following(root, 'link'), 'not-permitted', 'link');
      await root.symlinkAt(join(outside, 'secret'), `${specialPaths.anyTarget}absolute`);
      assertAll(await following(root, 'absolute'), 'not-permitted', 'absolute');
    });

    test('an open directory stays itself when a link takes its place', async (t) => {
      const { inside, outside, root } = mountScratch(t, { system });
      const other = new HostDirectory(inside, { system });
      t.after(() => other.close());
      // The program itself, and then another node, about which this mount learns nothing.
      for (const [name, mover] of Object.entries({ own: root, foreign: other.openRoot() })) {
        fs.mkdirSync(join(inside, name, 'outside'), { recursive: true });
        fs.writeFileSync(join(inside, name, 'outside/secret'), 'own');
        const open = await root.openAt(0, `${name}/outside`, 0, DescriptorFlags.read);
        await mover.renameAt(name, mover, `${name}-moved`);
        await mover.symlinkAt('..', name);
        if (system === 'linux' || mover === root)
          assert.equal(await readPath(open, 'secret'), 'own');
        else assert.equal(await outcome(() => readPath(open, 'secret')), 'no-entry');
      }
      assert.equal(fs.readFileSync(join(outside, 'secret'), 'utf8'), 'secret');
    });

    test('a directory that the host moves out gives no access to its new parent', async (t) => {
      const { inside, outside, root } = mountScratch(t, { system });
      fs.mkdirSync(join(inside, 'a/b'), { recursive: true });
      fs.writeFileSync(join(inside, 'a/file'), '');
      const open = await root.openAt(0, 'a', 0, DescriptorFlags.read);
      const file = await root.openAt(0, 'a/file', 0, DescriptorFlags.read);
      fs.renameSync(join(inside, 'a'), join(outside, 'a'));
      assert.equal(await outcome(() => readPath(open, '../secret')), 'not-permitted');
      assert.notEqual(await outcome(() => readPath(open, 'b/../../secret')), 'ok');
      assert.equal(await outcome(() => file.linkAt(0, specialPaths.self, root, 'x')), 'no-entry');
    });

    test('a read-only mount refuses every change', async (t) => {
      const { inside, directory, root } = mountScratch(t, { system, readOnly: true });
      fs.mkdirSync(join(inside, 'a'));
      fs.writeFileSync(join(inside, 'secret'), 'own');
      const before = stateOf(inside);
      const file = await root.openAt(0, 'secret', 0, DescriptorFlags.read);
      const changes = [
        () => root.openAt(0, 'secret', 0, READ_WRITE),
        () => root.openAt(0, 'secret', OpenFlags.truncate, DescriptorFlags.read),
        () => root.openAt(0, 'new', OpenFlags.create, DescriptorFlags.read),
        () => file.openAt(0, specialPaths.self, 0, READ_WRITE),
        () => file.advise(MODE_ADVICE_OFFSET + 0o600, MODE_MARK, 'normal'),
        () => file.setTimes(epoch, epoch),
        () => root.setTimesAt(0, 'secret', epoch, epoch),
        () => root.createDirectoryAt('new'),
        () => root.removeDirectoryAt('a'),
        () => root.unlinkFileAt('secret'),
        () => root.symlinkAt('a', 'new'),
        () => root.linkAt(0, 'secret', root, 'new'),
        () => root.renameAt('secret', root, 'new'),
      ];
      for (const change of changes)
        assert.equal(await outcome(change), 'read-only', String(change));
      assert.equal(await outcome(() => file.write(Uint8Array.of(1), 0)), 'bad-descriptor');
      assert.equal(await outcome(() => file.appendViaStream()), 'bad-descriptor');
      assert.throws(() => directory.write('/new', Uint8Array.of(1), false), /read-only/);
      // Not by way of a hard link in a writable mount either.
      const writable = mountScratch(t, { system }).root;
      assert.equal(await outcome(() => root.linkAt(0, 'secret', writable, 'x')), 'cross-device');
      assert.equal(await outcome(() => root.renameAt('secret', writable, 'x')), 'cross-device');
      assert.deepEqual(stateOf(inside), before);
    });
  });
}

test('on Linux, a thread that swaps a directory for a link never wins the race', async (t) => {
  const { inside, root } = mountScratch(t);
  fs.mkdirSync(join(inside, 'directory'));
  fs.writeFileSync(join(inside, 'directory/secret'), 'own');
  fs.symlinkSync('../outside', join(inside, 'link'));
  const swapper = new Worker(
    `const { renameSync } = require('node:fs');
     const { workerData: at } = require('node:worker_threads');
     for (;;) for (const name of ['/directory', '/link']) {
       renameSync(at + name, at + '/x');
       renameSync(at + '/x', at + name);
     }`,
    { eval: true, workerData: inside },
  );
  await once(swapper, 'online');
  const seen = { ok: 0, 'not-permitted': 0 };
  try {
    for (let tries = 0; tries < 5000 || seen.ok === 0 || seen['not-permitted'] === 0; tries++) {
      const code = await outcome(async () => assert.equal(await readPath(root, 'x/secret'), 'own'));
      if (code === 'ok' || code === 'not-permitted') seen[code]++;
    }
  } finally {
    await swapper.terminate();
  }
});

test('a link that appears between a lookup and its use is not followed', async (t) => {
  const { inside, outside, root } = mountScratch(t);
  const before = stateOf(outside);
  fs.writeFileSync(join(inside, 'file'), '');
  const { lstatSync, mkdirSync, renameSync, symlinkSync, writeFileSync } = fs;
  let moved = 0;
  for (const [victim, target] of [
    ['x', outside],
    ['x/secret', join(outside, 'secret')],
  ] as const) {
    const mock = t.mock.method(fs, 'lstatSync', (path: string, options: fs.StatOptions) => {
      if (path.endsWith('/x')) {
        fs.rmSync(join(inside, 'stolen'), { force: true });
        if (fs.readdirSync(inside).includes('x'))
          renameSync(join(inside, 'x'), `${inside}/${moved++}`);
        mkdirSync(join(inside, 'x'));
        writeFileSync(join(inside, 'x/secret'), 'own');
      }
      const stats = lstatSync(path, options);
      if (path.endsWith(victim.replace(/^(x\/)?/, '/'))) {
        renameSync(join(inside, victim), `${inside}/${moved++}`);
        symlinkSync(target, join(inside, victim));
      }
      return stats;
    });
    assert.notEqual(await outcome(() => readPath(root, 'x/secret')), 'ok');
    await all(root, 'x/secret');
    mock.mock.restore();
  }
  assert.deepEqual(stateOf(outside), before);
});

test('Windows gets no name that it would take for a path, a stream or a device', async (t) => {
  const { inside, root } = mountScratch(t, { system: 'win32' });
  fs.writeFileSync(join(inside, 'file'), '');
  const names = ['..\\outside\\secret', 'C:x', 'file:stream', 'NUL', 'con.txt', '.. ', 'file.'];
  for (const name of names) assertAll(await all(root, name), 'invalid', name);
  assertAll(await all(root, '\u{10feff}'), 'illegal-byte-sequence', 'a byte');
  for (const target of ['..\\outside', 'C:/outside', '//server/share']) {
    const path = `${specialPaths.anyTarget}link`;
    assert.equal(await outcome(() => root.symlinkAt(target, path)), 'invalid', target);
  }
  fs.symlinkSync('..\\outside\\secret', join(inside, 'up'));
  fs.symlinkSync('C:\\outside', join(inside, 'drive'));
  assertAll(await following(root, 'up'), 'not-permitted', 'up');
  assertAll(await following(root, 'drive'), 'invalid', 'drive');
  assert.deepEqual(await list(root), ['drive', 'file', 'up']);
});

test("the host's procfs is hidden, and other file systems below the mount are not", async (t) => {
  const { inside, root } = mountScratch(t);
  const { lstatSync } = fs;
  const mounted = { proc: 0x9fa0, tmp: 0x1021994 };
  const typeAt = (path: string) =>
    Object.entries(mounted).find(([name]) => path.endsWith(name))?.[1];
  for (const name of Object.keys(mounted)) fs.mkdirSync(join(inside, name));
  t.mock.method(fs, 'statfsSync', (path: string) => ({ type: typeAt(path) }));
  const lookup = t.mock.method(fs, 'lstatSync', (path: string) =>
    Object.assign(lstatSync(path, { bigint: true }), { dev: BigInt(typeAt(path) ?? 0) }),
  );
  assertAll(await following(root, 'proc/.'), 'no-entry', 'proc');
  assert.equal((await root.statAt(0, 'tmp')).type, 'directory');
  lookup.mock.restore();
});

test('a program cannot give a file a set-ID bit, or change a file that keeps one', async (t) => {
  const { inside, root } = mountScratch(t);
  const path = join(inside, 'program');
  const file = await root.openAt(0, 'program', OpenFlags.create, READ_WRITE);
  for (const mode of [0o4755, 0o2755]) {
    const change = () => file.advise(MODE_ADVICE_OFFSET + mode, MODE_MARK, 'normal');
    assert.equal(await outcome(change), 'not-permitted');
  }
  fs.chmodSync(path, 0o6755);
  await (await root.openAt(0, 'program', 0, READ_WRITE)).write(Uint8Array.of(1), 0);
  assert.equal(fs.statSync(path).mode & 0o7777, 0o755);
});

test('files and outputs follow no link out of the directory', (t) => {
  const { inside, outside, directory } = mountScratch(t);
  const before = stateOf(outside);
  fs.symlinkSync(outside, join(inside, 'absolute'));
  fs.symlinkSync('../outside/secret', join(inside, 'relative'));
  for (const path of ['/absolute/new', '/relative', '/../outside/new']) {
    assert.throws(() => directory.write(path, Uint8Array.of(1), false), /not-permitted/);
  }
  assert.deepEqual(directory.read('/'), [['/', new Uint8Array(0)]]);
  assert.deepEqual(stateOf(outside), before);
});
