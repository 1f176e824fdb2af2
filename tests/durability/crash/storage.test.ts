/**
 * What a browser may do to a disk's storage: give it no more space, delete it, close it. Programs are
 * told, and nothing that can be kept is lost. `BACKTAB_TEST_BROWSER=firefox` chooses the browser.
 */
import assert from 'node:assert/strict';
import { globSync, rmSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import type * as backtab from 'backtab';
import { assumption } from '../../support/assumption.ts';
import { LOG_DIRECTORY } from '../../../shim/src/disk/store/logged/opfs.ts';
import type * as disks from '../../browser/e2e/support/disk-in-page.ts';
import { KillableBrowser } from '../../support/killable-browser.ts';
import type { TabProgram } from '../../support/killable-browser.ts';
import { browserSetting } from '../../support/settings.ts';
import { settleLog } from '../../support/settled-log.ts';

const name = browserSetting();
const browser = await KillableBrowser.start(name);
after(() => browser.stop());

async function fillAndEmpty(
  browser: KillableBrowser,
  storage: 'indexeddb' | 'opfs',
): Promise<void> {
  const program = '/build/wasm/tests/durability/crash/full.wasm';
  const full = (mode: string): Promise<TabProgram> =>
    browser.run({ program, args: [mode], disk: 'full', storage });

  /** Blocks of the log that are intact, and whether the ballast is there. */
  async function check(): Promise<{ intact: number; ballast: boolean }> {
    const { status, stdout, stderr, message } = await (await full('check')).ended;
    assert.equal(status, 0, stderr + message);
    return {
      intact: Number(/intact (\d+)/.exec(stdout)?.[1]),
      ballast: !stdout.includes('no ballast'),
    };
  }

  await browser.limitStorage(12_000_000);
  if (storage === 'opfs') await settleLog(await browser.open(), 'full');
  const writer = await full('write');
  const [, blocks] = await writer.printed(/^full (\d+)$/m);
  const acknowledged = Number(blocks) - 1;
  assert.ok(acknowledged > 10, `${acknowledged} blocks fit`);
  await writer.kill('worker');

  assert.deepEqual(await check(), { intact: acknowledged, ballast: true });

  const server = await full('free');
  if (name === 'chromium' && storage === 'indexeddb') {
    // LevelDB's overhead can exceed so small a quota by more than the reserve, so the limit is lifted.
    await server.printed(/^full \d+$/m);
    await browser.limitStorage(100_000_000);
  }
  const { status, stdout, stderr, message } = await server.ended;
  assert.equal(status, 0, stdout + stderr + message);
  const kept = Number(/^full (\d+)$/m.exec(stdout)?.[1]);
  assert.ok(kept > acknowledged, 'what did not fit is still there');
  assert.deepEqual(await check(), { intact: kept, ballast: false });
}

test(`${name}: a full disk loses nothing, can be read, and takes changes again`, () =>
  fillAndEmpty(browser, 'indexeddb'));

test(`${name}: so does a full disk with a write-ahead log`, async (context) => {
  const own = await KillableBrowser.start(name);
  context.after(() => own.stop());
  await fillAndEmpty(own, 'opfs');
});

for (const storage of ['opfs', 'indexeddb'] as const) {
  test(`${name}: files can be removed in a full origin, with storage ${storage}`, async (context) => {
    const own = await KillableBrowser.start(name);
    context.after(() => own.stop());
    // Firefox gives an origin a fifth.
    await own.limitStorage(name === 'firefox' ? 100_000_000 : 20_000_000);
    const page = await own.open();
    if (storage === 'opfs') await settleLog(page, 'full');
    const program = '/build/wasm/tests/durability/crash/full.wasm';
    const full = (mode: string): Promise<TabProgram> =>
      own.run({ program, args: [mode], disk: 'full', storage });
    const writer = await full('write');
    const [, blocks] = await writer.printed(/^full (\d+)$/m);
    await writer.kill('worker');

    // The log that the program has left does not fit into IndexedDB.
    await page.evaluate(async (url) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const disk = ((await import(url)) as typeof backtab).openDisk('full');
      await disk.remove('/ballast');
      await disk.close();
    }, '/shim/dist/index.js');
    const checked = await (await full('check')).ended;
    assert.equal(checked.stdout, `intact ${Number(blocks) - 1}\nno ballast\n`);

    if (storage === 'indexeddb') return;
    // This removal is committed together with the most dirty data that there can be.
    const { status, stderr, message } = await (await full('flood')).ended;
    assert.equal(status, 0, stderr + message);
  });
}

test(`${name}: a damaged write-ahead log is refused, reported and salvaged`, async (t) => {
  const own = await KillableBrowser.start(name);
  t.after(() => own.stop());
  const page = await own.open();
  await settleLog(page, 'data');
  const records = (mode: string): Promise<TabProgram> =>
    own.run({
      program: '/build/wasm/tests/support/programs/records.wasm',
      args: [mode, '/records'],
      disk: 'data',
      storage: 'opfs',
    });
  const writer = await records('append');
  await writer.printed(/^synced 200$/m);
  await writer.kill('worker');

  // It flips a bit in each record. The calls of `waitForFunction` can overlap, and would flip it back.
  await page.bringToFront();
  await page.evaluate(async (directory) => {
    const logs = await (await navigator.storage.getDirectory()).getDirectoryHandle(directory);
    for await (const file of logs.keys()) {
      const handle = await logs.getFileHandle(file);
      if ((await handle.getFile()).size === 0) continue;
      const open = () => handle.createWritable({ keepExistingData: true }).catch(() => undefined);
      let stream: FileSystemWritableFileStream | undefined;
      // The worker may have the file open for a moment longer.
      while ((stream = await open()) === undefined)
        await new Promise((resolve) => setTimeout(resolve, 100));
      const bytes = await (await handle.getFile()).bytes();
      await stream.write(bytes.map((byte, at) => (at > 8192 && at % 64 === 0 ? byte ^ 1 : byte)));
      await stream.close();
    }
  }, LOG_DIRECTORY);
  assert.match((await (await records('check')).ended).message, /lost.*backtab disk export/);

  const reports = await page.evaluate(async (url) => {
    // cast: the package that the page serves is the one whose types are imported above.
    const disk = ((await import(url)) as typeof backtab).openDisk('data');
    const pieces: BlobPart[] = [];
    const sink = new WritableStream<Uint8Array>({
      write: (piece) => void pieces.push(piece.slice()),
    });
    const messages = [
      await disk.list().then(() => '', String),
      (await disk.check()).join(),
      await disk
        .export()
        .pipeTo(sink)
        .then(() => '', String),
    ];
    await disk.delete();
    await disk.import(new Blob(pieces));
    await disk.close();
    return messages;
  }, '/shim/dist/index.js');
  for (const report of reports) assert.match(report, /the write-ahead log is damaged/);
  assert.match((await (await records('check')).ended).stdout, /^intact [1-9]/);
});

/** Ways for a disk's database to go while a node has it open, each with what the node is told. */
const losses: Record<string, [(page: Page) => Promise<unknown>, RegExp]> = {
  'another tab deletes it': [
    (page) =>
      page.evaluate(
        (database) =>
          new Promise((resolve, reject) => {
            const deletion = indexedDB.deleteDatabase(database);
            deletion.onsuccess = resolve;
            deletion.onerror = reject;
          }),
        `backtab/1/disk/${encodeURIComponent('default/lost')}`,
      ),
    /^disk "default\/lost" is lost: it is being deleted or used by a newer backtab$/,
  ],
};
if (name === 'chromium') {
  losses['the browser clears it'] = [
    async (page) => {
      const session = await page.createCDPSession();
      const { origin } = new URL(page.url());
      await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
    },
    /^disk "default\/lost" is lost: the browser has closed its database$/,
  ];
}

for (const [way, [lose, message]] of Object.entries(losses)) {
  test(`${name}: a node that loses its disk's database is told so (${way})`, async (context) => {
    // Firefox keeps the other one's limit, which the writer could reach.
    const own = await KillableBrowser.start(name);
    context.after(() => own.stop());
    const records = (...args: string[]): Promise<TabProgram> =>
      own.run({ program: '/build/wasm/tests/support/programs/records.wasm', args, disk: 'lost' });
    const writer = await records('append', '/records');
    await writer.printed(/^synced 10$/m);
    const other = await own.open();
    await lose(other);
    const end = await writer.ended;
    assert.match(end.stderr, /^(pwrite|fsync): I\/O error$/m);
    assert.match(end.message, message);
    // The disk's name is free for a new one.
    const next = await (await records('append', '/records', '5')).ended;
    assert.deepEqual([next.status, next.stdout.split('\n')[0]], [0, 'intact 0']);
    await other.close();
  });
}

// Last, since Firefox may still count the space afterwards.
test(`${name}: a large write that runs out of space fails with ENOSPC and leaves a prefix`, async () => {
  // Firefox keeps the limit that it was started with.
  await browser.limitStorage(40_000_000);
  const page = await browser.open();
  const result = await page.evaluate(async (url) => {
    // cast: the module that the page serves is the one whose types are imported above.
    const { browserStorage, host, openDisk, readFile, DiskError } = (await import(
      url
    )) as typeof disks;
    const codeOf = (error: unknown): string =>
      error instanceof DiskError ? error.code : String(error);
    const random = crypto.getRandomValues(new Uint8Array(65_536));
    const piece = (index: number): Uint8Array =>
      random.map((byte, at) => byte * (2 * index + 1) + (at >> 8) * index);
    const disk = await openDisk(host, browserStorage(host).store('default/large', 'test'));
    const file = disk.createFile(disk.root, 'file');
    await disk.flush();
    const pieces = Array.from({ length: 32 }, (_, index) => piece(index));
    const write = async (): Promise<void> => {
      for (let round = 0; round < 64; round++)
        for (const each of pieces) await disk.append(file, each);
    };
    const codes = [await write().catch(codeOf), await disk.flush().catch(codeOf)];
    await disk.discard();
    const store = browserStorage(host).store('default/large', 'test');
    const again = await openDisk(host, store);
    const bytes = await readFile(again, 'file');
    await store.delete();
    await again.discard();
    return {
      codes,
      isPrefix: bytes.every((byte, at) => byte === pieces[(at >> 16) % 32]?.[at % 65_536]),
    };
  }, '/build/tests/disk-in-page.js');
  await page.close();
  assert.deepEqual(result, { codes: ['ENOSPC', 'ENOSPC'], isPrefix: true });
});

if (name === 'firefox') {
  const title = assumption(
    'Firefox opens databases by name after a kill during the creation of another',
    'shim/src/disk/store/indexeddb/catalog.ts',
  );
  test(title, async (t) => {
    const own = await KillableBrowser.start(name);
    t.after(() => own.stop());
    const write = async (disk: string): Promise<void> =>
      (await own.open()).evaluate(
        async (url, text) => {
          const opened = ((await import(url)) as typeof backtab).openDisk(text);
          await opened.write('/file', text);
          await opened.close();
        },
        '/shim/dist/index.js',
        disk,
      );
    const readAll = async (): Promise<string[]> =>
      (await own.open()).evaluate(async (url) => {
        const { listDisks, openDisk } = (await import(url)) as typeof backtab;
        const reads = (await listDisks()).map((disk) => openDisk(disk.name).read('/file'));
        return (await Promise.all(reads)).map((bytes) => new TextDecoder().decode(bytes));
      }, '/shim/dist/index.js');
    const files = (): string[] => globSync(`${own.profile}/**/http+*/idb/*.sqlite`);

    await write('old');
    const before = files();
    await write('new');
    await own.kill();
    // Such a kill leaves only an empty file.
    const file = files().find((each) => !before.includes(each)) ?? assert.fail('no new database');
    for (const part of globSync(file.replace(/sqlite$/, '*'))) rmSync(part, { recursive: true });
    writeFileSync(file, '');

    assert.deepEqual(await readAll(), ['old']);
    await write('new');
    assert.deepEqual(await readAll(), ['new', 'old']);
  });
}
