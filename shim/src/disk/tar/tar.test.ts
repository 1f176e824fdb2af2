import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { hostWith, testHost } from '../../host/testing/hosts.ts';
import {
  DiskError,
  MemoryMedium,
  MemoryStore,
  SymlinkInode,
  listTree,
  openDisk,
  readFile,
  resolve,
  writeFiles,
  type Disk,
} from '../index.ts';
import { exportTar } from './export-tar.ts';
import { fields, sumOf } from './headers.ts';
import { importTar } from './import-tar.ts';
import { formatTime, parseTime } from './time.ts';
import { damageBlock } from '../testing/records.ts';
import { pattern } from '../testing/kept-disk.ts';

const scratch = mkdtempSync(join(tmpdir(), 'backtab-tar-'));
after(() => rmSync(scratch, { recursive: true }));
let directories = 0;
function newDirectory(): string {
  const path = join(scratch, String(++directories));
  mkdirSync(path);
  return path;
}

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const quiet = { writeBackMs: Infinity };
const longName = `${'directory-'.repeat(20)}/${'ü'.repeat(120)}`;

/** The archive as a stream of pieces of that size, so that headers are cut anywhere. */
function streamOf(archive: Uint8Array, size = 1000): ReadableStream<Uint8Array> {
  let at = 0;
  return new ReadableStream({
    pull(controller) {
      if (at < archive.length) controller.enqueue(archive.slice(at, (at += size)));
      else controller.close();
    },
  });
}

async function exported(disk: Disk, path: string): Promise<Buffer> {
  return Buffer.from(await new Response(exportTar(disk, path)).arrayBuffer());
}

/** Everything that an archive has to keep of a disk. */
async function contents(disk: Disk): Promise<unknown[]> {
  const links = new Map<unknown, string>();
  const entries = (await listTree(disk, '/')).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  return Promise.all(
    entries.slice(1).map(async ({ path, inode }) => {
      const { type, mode, uid, gid, modified } = inode;
      const first = links.get(inode) ?? path;
      links.set(inode, first);
      const data =
        type === 'file'
          ? Buffer.from(await readFile(disk, path)).toString('base64')
          : type === 'symlink'
            ? inode.target
            : '';
      return { path, type, mode, uid, gid, modified: formatTime(modified), first, data };
    }),
  );
}

/** A disk with all that a disk can hold. */
async function fullDisk(): Promise<Disk> {
  const disk = await openDisk(
    hostWith({ systemTime: () => 1_700_000_000_123 }),
    new MemoryStore(),
    quiet,
  );
  await writeFiles(disk, {
    empty: text(''),
    'directory/large': pattern(3_000_001, 1),
    'directory/empty/': text(''),
    [longName]: text('long'),
  });
  const directory = resolve(disk, disk.root, 'directory', 'keep').inode;
  const large = resolve(disk, disk.root, 'directory/large', 'keep').inode;
  const empty = resolve(disk, disk.root, 'empty', 'keep').inode;
  assert.ok(directory?.type === 'directory' && large !== undefined && empty !== undefined);
  disk.link(large, disk.root, 'second name');
  disk.createSymlink(directory, 'link', '../empty');
  disk.createSymlink(directory, 'long link', `../${longName}`);
  disk.setPermissions(empty, 0o4751, 1000, 3_000_000);
  disk.setTimes(empty, 'keep', { seconds: -5, nanoseconds: 6 });
  disk.setTimes(directory, 'keep', { seconds: 1_600_000_000, nanoseconds: 0 });
  return disk;
}

suite('tar archives', () => {
  test('what is exported is imported as it was', async () => {
    const disk = await fullDisk();
    const copy = await openDisk(testHost, new MemoryStore(), quiet);
    await importTar(copy, exportTar(disk, '/'), '/');
    assert.deepEqual(await contents(copy), await contents(disk));
    const again = await openDisk(testHost, new MemoryStore(), quiet);
    await importTar(again, exportTar(disk, '/directory'), '/some/where');
    assert.deepEqual(
      (await listTree(again, '/some/where')).map(({ path, inode }) => [path, inode.type]),
      (await listTree(disk, '/directory')).map(({ path, inode }) => [path, inode.type]),
    );
    assert.deepEqual(await readFile(again, 'some/where/large'), pattern(3_000_001, 1));
  });

  test('native tar reads what is exported', async () => {
    const disk = await fullDisk();
    const directory = newDirectory();
    execFileSync('tar', ['-x', '-p', '-C', directory], {
      input: await exported(disk, '/'),
      // It finds times before 1970 implausible.
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    const at = (path: string): string => join(directory, path);
    assert.deepEqual(new Uint8Array(readFileSync(at('directory/large'))), pattern(3_000_001, 1));
    assert.equal(readFileSync(at(longName), 'utf8'), 'long');
    assert.equal(lstatSync(at('second name')).ino, lstatSync(at('directory/large')).ino);
    assert.equal(readlinkSync(at('directory/link')), '../empty');
    assert.equal(readlinkSync(at('directory/long link')), `../${longName}`);
    assert.equal(lstatSync(at('empty')).mode & 0o7777, 0o4751);
    assert.equal(lstatSync(at('empty'), { bigint: true }).mtimeNs, -4_999_999_994n);
    assert.equal(lstatSync(at('directory')).mtimeMs, 1_600_000_000_000);
    const one = execFileSync('tar', ['-t'], { input: await exported(disk, '/directory/link') });
    assert.equal(one.toString(), 'link\n');
  });

  for (const format of ['gnu', 'pax', 'ustar', 'v7']) {
    test(`what native tar writes as ${format} is imported`, async () => {
      const directory = newDirectory();
      const at = (path: string): string => join(directory, path);
      const name = format === 'gnu' || format === 'pax' ? longName : 'short/name';
      mkdirSync(join(at(name), '..'), { recursive: true });
      writeFileSync(at(name), 'some data');
      writeFileSync(at('large'), pattern(100_000, 2), { mode: 0o600 });
      linkSync(at('large'), at('linked'));
      symlinkSync('/etc/passwd', at('symlink'));
      utimesSync(at('large'), 0, 1_234_567_890.5);
      const archive = execFileSync('tar', ['-c', `--format=${format}`, '-C', directory, '.']);
      const disk = await openDisk(testHost, new MemoryStore(), quiet);
      await importTar(disk, streamOf(format === 'gnu' ? gzipSync(archive) : archive), '/');
      assert.deepEqual(await readFile(disk, name), text('some data'));
      assert.deepEqual(await readFile(disk, 'linked'), pattern(100_000, 2));
      const large = disk.lookup(disk.root, 'large');
      assert.equal(disk.lookup(disk.root, 'linked'), large);
      assert.ok(large !== undefined);
      assert.equal(large.mode, 0o600);
      assert.equal(formatTime(large.modified), format === 'pax' ? '1234567890.5' : '1234567890');
      const symlink = disk.lookup(disk.root, 'symlink');
      assert.ok(symlink?.type === 'symlink');
      assert.equal(symlink.target, '/etc/passwd');
      assert.equal(large.nlink, 2);
    });
  }

  test('what is there is replaced, merged or kept', async () => {
    const source = await openDisk(testHost, new MemoryStore(), quiet);
    await writeFiles(source, { 'd/old': text('new'), 'd/file/inside': text('i'), more: text('m') });
    const disk = await openDisk(testHost, new MemoryStore(), quiet);
    await writeFiles(disk, { 'd/old': text('old'), 'd/kept': text('kept'), 'd/file': text('f') });
    // Twice: the second time each entry meets itself.
    for (let round = 0; round < 2; round++) {
      await importTar(disk, exportTar(source, '/'), '/');
      const all = await Promise.all(
        ['d/old', 'd/kept', 'd/file/inside', 'more'].map((path) => readFile(disk, path)),
      );
      assert.deepEqual(all.map(String), ['new', 'kept', 'i', 'm'].map(text).map(String));
    }
  });
});

/** Makes files whose names are no UTF-8: `\xe9` and `\xe8` are é and è in Latin-1. */
function latin1Directory(prefix: string): Buffer {
  const directory = newDirectory();
  const at = (name: string): Buffer => Buffer.from(`${directory}/${prefix}${name}`, 'latin1');
  mkdirSync(at('d\xe9'), { recursive: true });
  writeFileSync(at('d\xe9/\xe9'), 'acute');
  writeFileSync(at('d\xe9/\xe8'), 'grave');
  linkSync(at('d\xe9/\xe9'), at('d\xe9/h\xe9'));
  symlinkSync(Buffer.from('\xe8', 'latin1'), at('d\xe9/s\xe9'));
  return Buffer.from(directory);
}

suite('names that are not UTF-8', () => {
  /** As GNU tar writes pax headers, and with the record that says that names are bytes. */
  const formats = [
    ...['gnu', 'pax', 'ustar', 'v7'].map((format) => [`--format=${format}`]),
    ['--format=pax', '--pax-option=hdrcharset:=BINARY'],
  ];
  for (const options of formats) {
    // Long names stand in other places than short ones.
    const isShort = ['--format=ustar', '--format=v7'].includes(options[0] ?? '');
    for (const prefix of isShort ? [''] : ['', `${'x'.repeat(120)}/`]) {
      test(`${options.join(' ')}, ${prefix === '' ? 'short' : 'long'}`, async () => {
        const directory = latin1Directory(prefix);
        const archive = execFileSync('tar', ['-c', ...options, '-C', directory.toString(), '.']);
        const disk = await openDisk(testHost, new MemoryStore(), quiet);
        await assert.rejects(importTar(disk, streamOf(archive), '/'), {
          code: 'EINVAL',
          message:
            /^the name "\.\/(x+\/)?d\\xe9\/" is not UTF-8: specify its encoding with the option "enc/,
        });
        assert.equal(disk.root.entries.size, 0);
        await importTar(disk, streamOf(archive), '/', { encoding: 'latin1' });
        const contentsOf = async (name: string): Promise<string> =>
          String(Buffer.from(await readFile(disk, `${prefix}dé/${name}`)));
        assert.deepEqual(await Promise.all(['é', 'è', 'hé', 'sé'].map(contentsOf)), [
          'acute',
          'grave',
          'acute',
          'grave',
        ]);
        const inodeOf = (name: string): unknown =>
          resolve(disk, disk.root, `${prefix}dé/${name}`, 'keep').inode;
        assert.equal(inodeOf('é'), inodeOf('hé'));
        const symlink = inodeOf('sé');
        assert.ok(symlink instanceof SymlinkInode);
        assert.equal(symlink.target, 'è');
      });
    }
  }

  test('beside names in UTF-8, two never become one', async () => {
    const directory = newDirectory();
    writeFileSync(join(directory, 'é'), 'utf-8');
    writeFileSync(Buffer.from(`${directory}/\xe8`, 'latin1'), 'latin-1');
    const pack = (): Buffer => execFileSync('tar', ['-c', '-C', directory, '.']);
    const disk = await openDisk(testHost, new MemoryStore(), quiet);
    await importTar(disk, streamOf(pack()), '/', { encoding: 'latin1' });
    assert.deepEqual([...disk.root.entries.keys()].toSorted(), ['è', 'é']);
    writeFileSync(Buffer.from(`${directory}/\xe9`, 'latin1'), 'latin-1');
    await assert.rejects(importTar(disk, streamOf(pack()), '/', { encoding: 'latin1' }), {
      message: /^two files would be called "\.\/é" after conversion to UTF-8, so rename one/,
    });
  });

  test('unknown encodings, and names that are in none', async () => {
    const disk = await openDisk(testHost, new MemoryStore(), quiet);
    const archive = execFileSync('tar', ['-c', '-C', latin1Directory('').toString(), '.']);
    await assert.rejects(importTar(disk, streamOf(archive), '/', { encoding: 'klingon' }), {
      message: /^there is no encoding "klingon"/,
    });
    await assert.rejects(importTar(disk, streamOf(archive), '/', { encoding: 'euc-kr' }), {
      message: /^the name "\.\/d\\xe9\/" is not valid in euc-kr or UTF-8/,
    });
  });
});

test('a name that begins with what could be a byte-order mark keeps it', async () => {
  const medium = new MemoryMedium();
  const first = await openDisk(testHost, new MemoryStore(medium), quiet);
  await writeFiles(first, { name: text('without'), '\ufeffname': text('with') });
  await first.close();
  const again = await openDisk(testHost, new MemoryStore(medium), quiet);
  const copy = await openDisk(testHost, new MemoryStore(), quiet);
  await importTar(copy, exportTar(again, '/'), '/');
  for (const disk of [again, copy]) {
    assert.deepEqual(await readFile(disk, 'name'), text('without'));
    assert.deepEqual(await readFile(disk, '\ufeffname'), text('with'));
  }
  assert.throws(() => again.createFile(again.root, 'half \ud800'), { code: 'EINVAL' });
  assert.throws(() => again.createSymlink(again.root, 's', 'half \ud800'), { code: 'EINVAL' });
});

suite('archives made of several', () => {
  /** An archive of one file, by native tar. */
  function archiveOf(name: string, ...options: string[]): Buffer {
    const directory = newDirectory();
    writeFileSync(join(directory, name), name.repeat(300));
    return execFileSync('tar', ['-c', ...options, '-C', directory, name]);
  }
  async function imported(archive: Uint8Array, pieceSize?: number): Promise<string[]> {
    const disk = await openDisk(testHost, new MemoryStore(), quiet);
    await importTar(disk, streamOf(archive, pieceSize), '/');
    for (const [name, inode] of disk.entries(disk.root)) {
      if (inode.type === 'file')
        assert.deepEqual(await readFile(disk, name), text(name.repeat(300)));
    }
    return [...disk.root.entries.keys()];
  }

  test('gzip files in a row, with zeros behind them', async () => {
    const archive = archiveOf('a');
    const half = archive.length / 2;
    const members = [archive.subarray(0, half), archive.subarray(half)].map((part) =>
      gzipSync(part),
    );
    const zeros = Buffer.alloc(700);
    for (const size of [1, 1000, 1 << 20]) {
      assert.deepEqual(await imported(Buffer.concat(members), size), ['a']);
      assert.deepEqual(await imported(Buffer.concat([...members, zeros]), size), ['a']);
    }
    const two = [gzipSync(archive), zeros, gzipSync(archiveOf('b'))];
    assert.deepEqual(await imported(Buffer.concat(two)), ['a', 'b']);
    const damaged = Buffer.concat(two);
    damaged.writeUInt8(damaged.readUInt8(damaged.length - 8) ^ 1, damaged.length - 8);
    await assert.rejects(imported(damaged), {
      message: /\(damaged gzip data: incorrect data check\)/,
    });
    await assert.rejects(imported(Buffer.concat([...two, text('more')])), {
      message: /\(damaged gzip data: incorrect header check\)/,
    });
  });

  test('tar archives in a row', async () => {
    const [a, b] = [archiveOf('a'), archiveOf('b')];
    assert.deepEqual(await imported(Buffer.concat([a, b])), ['a', 'b']);
    const path = join(newDirectory(), 'a.tar');
    writeFileSync(path, a);
    writeFileSync(`${path}.b`, b);
    execFileSync('tar', ['-A', '-f', path, `${path}.b`]);
    assert.deepEqual(await imported(readFileSync(path)), ['a', 'b']);
  });

  test('ends of one empty block, and of no whole number of them', async () => {
    // A header, a block of data, and one that ends them.
    const archive = archiveOf('a').subarray(0, 512 * 3);
    assert.deepEqual(await imported(archive), ['a']);
    assert.deepEqual(await imported(Buffer.concat([archive, Buffer.alloc(700)])), ['a']);
    // Where a block in the middle is empty, something was overwritten.
    await assert.rejects(imported(Buffer.concat([archive, archive])), { code: 'EINVAL' });
  });

  test("GNU's labels and lists are no files", async () => {
    assert.deepEqual(await imported(archiveOf('a', '--label=backup')), ['a']);
    assert.deepEqual(await imported(archiveOf('a', '--label=backup', '--format=pax')), ['a']);
    const inLatin1 = String.raw`tar -c -V "$(printf 'M\344rz')" -T /dev/null`;
    const label = execFileSync('sh', ['-c', inLatin1]);
    assert.deepEqual(await imported(Buffer.concat([label, archiveOf('a')])), ['a']);
    const directory = newDirectory();
    mkdirSync(join(directory, 'd'));
    writeFileSync(join(directory, 'd/a'), 'contents');
    const list = join(newDirectory(), 'list');
    const options = [`--listed-incremental=${list}`, '-C', directory, 'd'];
    const disk = await openDisk(testHost, new MemoryStore(), quiet);
    await importTar(disk, streamOf(execFileSync('tar', ['-c', ...options])), '/');
    assert.equal(disk.lookup(disk.root, 'd')?.type, 'directory');
    assert.deepEqual(await readFile(disk, 'd/a'), text('contents'));
  });
});

suite('archives that are refused change nothing', () => {
  /** Imports as the package does; the disk is the same afterwards, and its store holds no more. */
  async function refused(archive: Uint8Array, code: string, message: RegExp): Promise<void> {
    const medium = new MemoryMedium();
    const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
    await writeFiles(disk, { 'data/file': text('before'), 'link-target/x': text('x') });
    disk.createSymlink(disk.root, 'link', 'link-target');
    await disk.flush();
    const before = await contents(disk);
    const importing = importTar(disk, streamOf(archive), '/');
    await assert.rejects(importing, (error) => {
      assert.ok(error instanceof DiskError, String(error));
      assert.match(error.message, message);
      return error.code === code;
    });
    await disk.discard();
    const again = await openDisk(testHost, new MemoryStore(medium), quiet);
    assert.deepEqual(await contents(again), before);
    await again.close();
    assert.ok(medium.read('blocks', undefined).length <= 2, 'what was staged is gone');
  }

  /** An archive by native tar of files whose names `--transform` changes. */
  function transformed(expression: string, ...options: string[]): Buffer {
    const directory = newDirectory();
    writeFileSync(join(directory, 'first'), pattern(200_000, 3));
    writeFileSync(join(directory, 'second'), 'second');
    return execFileSync('tar', [
      '-cP',
      `--transform=${expression}`,
      ...options,
      ...['-C', directory, 'first', 'second'],
    ]);
  }

  const outside = /"[^"]*second" leads out of the target directory.*; nothing was imported$/;
  test('names that climb out', async () => {
    await refused(transformed('s,second,../second,'), 'EINVAL', outside);
    await refused(transformed('s,second,a/../../second,'), 'EINVAL', outside);
    await refused(transformed('s,second,/etc/second,'), 'EINVAL', outside);
  });

  test('although nothing comes after them, and whoever makes them can stop', async () => {
    const archive = transformed('s,first,../first,');
    for (const start of [archive.subarray(0, 512), gzipSync(archive.subarray(0, 512))]) {
      const cancelled = Promise.withResolvers<undefined>();
      const stalled = new ReadableStream<Uint8Array>({
        start: (controller) => controller.enqueue(new Uint8Array(start)),
        cancel: () => cancelled.resolve(undefined),
      });
      const disk = await openDisk(testHost, new MemoryStore(), quiet);
      await assert.rejects(importTar(disk, stalled, '/'), /leads out of the target directory/);
      await cancelled.promise;
    }
  });

  test('names that lead through a symbolic link', async () => {
    const through = /"link\/second" leads through the symbolic link "link"/;
    await refused(transformed('s,second,link/second,'), 'EINVAL', through);
  });

  test('hard links to what is outside or missing', async () => {
    const directory = newDirectory();
    writeFileSync(join(directory, 'a'), 'a');
    linkSync(join(directory, 'a'), join(directory, 'b'));
    const link = (target: string): Buffer =>
      execFileSync('tar', ['-cP', `--transform=s,^a$,${target},hRS`, '-C', directory, 'a', 'b']);
    await refused(link('../a'), 'EINVAL', /"b" leads out of the target directory/);
    await refused(link('none'), 'EINVAL', /"none", the target of a hard link, is missing/);
  });

  test('a file in the place of a directory', async () => {
    await refused(transformed('s,second,data,'), 'EISDIR', /"data" is a directory on the disk/);
  });

  test('damaged, cut off and foreign archives', async () => {
    const archive = transformed('s,x,x,');
    const unreadable =
      /^the archive cannot be read to its end( \(.+\))?, so check .*; nothing was imported$/;
    await refused(archive.subarray(0, 100_000), 'EINVAL', unreadable);
    await refused(archive.subarray(0, 512 * 393), 'EINVAL', unreadable);
    const damaged = Buffer.from(archive);
    damaged.writeUInt8(0x58, 512 * 392 + 3);
    await refused(damaged, 'EINVAL', unreadable);
    const negative = Buffer.from(archive);
    negative.write('-0000001000', 124);
    await refused(negative, 'EINVAL', unreadable);
    await refused(new Uint8Array(0), 'EINVAL', unreadable);
    await refused(text('this is no archive\n'.repeat(100)), 'EINVAL', unreadable);
    await refused(gzipSync(archive).subarray(0, -20), 'EINVAL', unreadable);
  });

  test('parts of an archive in several volumes', async () => {
    const directory = newDirectory();
    writeFileSync(join(directory, 'large'), pattern(100_000, 5));
    for (const format of ['gnu', 'pax']) {
      const volumes = ['1', '2'].map((name) => join(directory, `${format}-${name}`));
      const files = volumes.flatMap((path) => ['-f', path]);
      const options = ['-cM', '-L', '80', `--format=${format}`, ...files, '-C', directory, 'large'];
      execFileSync('tar', options);
      const [first = Buffer.of(), second = Buffer.of()] = volumes.map((path) => readFileSync(path));
      await refused(first, 'EINVAL', /^the archive cannot be read to its end/);
      await refused(second, 'EINVAL', /large" begins in another volume: unpack all volumes with/);
    }
  });

  test('other formats', async () => {
    const archive = transformed('s,x,x,');
    const magic = (...bytes: number[]): Buffer => Buffer.concat([Buffer.from(bytes), archive]);
    await refused(magic(0xfd, 0x37, 0x7a, 0x58, 0x5a, 0), 'EINVAL', /compressed by xz: .* xz -d;/);
    await refused(magic(0x28, 0xb5, 0x2f, 0xfd), 'EINVAL', /compressed by zstd: /);
    await refused(magic(...text('BZh91AY&SY')), 'EINVAL', /compressed by bzip2: /);
    await refused(magic(...text('BZh11AY&SY')), 'EINVAL', /compressed by bzip2: /);
    await refused(magic(0x50, 0x4b, 3, 4), 'EINVAL', /is a zip file: unpack it/);
  });

  test('devices and sparse files', async () => {
    const devices = execFileSync('tar', ['-c', '-C', '/dev', 'null']);
    await refused(devices, 'EINVAL', /"null" is a character-device, which a disk cannot hold/);
    const directory = newDirectory();
    writeFileSync(join(directory, 'holes'), 'start');
    truncateSync(join(directory, 'holes'), 1_000_000);
    for (const format of ['gnu', 'pax']) {
      const holes = execFileSync('tar', ['-cS', `--format=${format}`, '-C', directory, 'holes']);
      await refused(holes, 'EINVAL', /is stored as a sparse file: create the archive without/);
      // Such an archive is a file like any other, wherever it stands.
      const source = await openDisk(testHost, new MemoryStore(), quiet);
      await writeFiles(source, { [longName]: holes, second: holes });
      const disk = await openDisk(testHost, new MemoryStore(), quiet);
      await importTar(disk, exportTar(source, '/'), '/');
      assert.equal(Buffer.compare(await readFile(disk, 'second'), holes), 0);
      const outer = Buffer.concat([(await exported(source, '/')).subarray(0, -1024), holes]);
      await refused(outer, 'EINVAL', /holes" is stored as a sparse file/);
    }
  });
});

test('all that is left of a damaged disk is exported, and it is said what is missing', async () => {
  const medium = new MemoryMedium();
  const whole = await openDisk(testHost, new MemoryStore(medium), quiet);
  await writeFiles(whole, { a: pattern(3_000_000, 1), b: pattern(100_000, 2), c: text('c') });
  await whole.close();
  const store = new MemoryStore(medium);
  const damaged = await openDisk(testHost, store, quiet);
  await damageBlock(store, 2, 100);
  await damageBlock(store, 3, 0);
  const pieces: Uint8Array[] = [];
  const sink = new WritableStream<Uint8Array>({ write: (piece) => void pieces.push(piece) });
  await assert.rejects(exportTar(damaged, '/').pipeTo(sink), {
    code: 'EIO',
    message: /^data of "a" and 1 more is damaged and was exported as zeros/,
  });
  const saved = await openDisk(testHost, new MemoryStore(), quiet);
  await importTar(saved, streamOf(Buffer.concat(pieces), 100_000), '/');
  const expected = pattern(3_000_000, 1).fill(0, 100 * 16384, 101 * 16384);
  assert.equal(Buffer.compare(await readFile(saved, 'a'), expected), 0);
  assert.equal(
    Buffer.compare(await readFile(saved, 'b'), pattern(100_000, 2).fill(0, 0, 16384)),
    0,
  );
  assert.deepEqual(await readFile(saved, 'c'), text('c'));
});

test('the size of a very large file is in its pax records', async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, 'holes'), 'start');
  truncateSync(join(directory, 'holes'), 1_000_000);
  const inner = execFileSync('tar', ['-cS', '--format=gnu', '-C', directory, 'holes']);
  writeFileSync(join(directory, 'inner'), inner);
  const option = `--pax-option=size:=${inner.length}`;
  const archive = execFileSync('tar', ['-c', '--format=pax', option, '-C', directory, 'inner']);
  // As where the size has no room in the header itself.
  const header = archive.subarray(archive.lastIndexOf('inner\0'));
  header.write('00000000000', 124);
  header.write('        ', 148);
  const sum = header.subarray(0, 512).reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, '0')}\0`, 148);
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  await importTar(disk, streamOf(archive), '/');
  assert.equal(Buffer.compare(await readFile(disk, 'inner'), inner), 0);
});

test('a compressed archive may arrive byte by byte', async () => {
  const from = await openDisk(testHost, new MemoryStore(), quiet);
  await writeFiles(from, { 'a/b': text('contents') });
  const to = await openDisk(testHost, new MemoryStore(), quiet);
  await importTar(to, streamOf(gzipSync(await exported(from, '/')), 1), '/');
  assert.deepEqual(await readFile(to, 'a/b'), text('contents'));
});

test('times keep their nanoseconds, before 1970 as well', () => {
  for (const [seconds, nanoseconds, written] of [
    [0, 0, '0'],
    [1_700_000_000, 500_000_000, '1700000000.5'],
    [-5, 6, '-4.999999994'],
    [-1, 0, '-1'],
    [2 ** 33, 999_999_999, '8589934592.999999999'],
  ] as const) {
    assert.equal(formatTime({ seconds, nanoseconds }), written);
    assert.deepEqual(parseTime(written), { seconds, nanoseconds });
  }
  assert.equal(parseTime('yesterday'), undefined);
  assert.equal(parseTime(''), undefined);
});

test('times that no Date can hold are exported and imported', async () => {
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  await writeFiles(disk, { a: text('a') });
  const copy = await openDisk(testHost, new MemoryStore(), quiet);
  for (const seconds of [9e14, -9e14]) {
    disk.setTimes(disk.lookup(disk.root, 'a') ?? assert.fail(), 'keep', {
      seconds,
      nanoseconds: 0,
    });
    await importTar(copy, exportTar(disk, '/'), '/');
    assert.equal(copy.lookup(copy.root, 'a')?.modified.seconds, seconds);
  }
});

test('a mode, an owner or a time that is not a number is refused', async () => {
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  await writeFiles(disk, { a: text('a') });
  disk.setTimes(disk.lookup(disk.root, 'a') ?? assert.fail(), 'keep', {
    seconds: 1,
    nanoseconds: 0,
  });
  const intact = await exported(disk, '/');
  for (const [key, value] of [
    ['mode', '0000648'],
    ['uid', '0000NaN'],
    ['gid', '-1'],
    ['mtime', '\x80\xff'],
  ] as const) {
    const archive = Buffer.from(intact);
    archive.write(value, fields[key][0], 'latin1');
    archive.write(`${sumOf(archive.subarray(0, 512)).toString(8)}\0`, fields.checksum[0]);
    await assert.rejects(importTar(disk, streamOf(archive), '/'), {
      code: 'EINVAL',
      message: new RegExp(`the ${key} in a header is not a number`),
    });
  }
});
