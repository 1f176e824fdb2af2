import type { Page } from 'puppeteer-core';
import { LOG_DIRECTORY } from '../../shim/src/disk/store/logged/opfs.ts';

/**
 * One file is not enough. A node that is killed while it starts its log leaves a file that is not
 * free, and its successor takes another one before it frees that.
 */
const SETTLED_FILES = 4;

/**
 * Adds files that were created long ago to the origin's pool of write-ahead logs. In Chromium, a node
 * with `storage: 'opfs'` relies on a file only a minute after it was created.
 *
 * @param disk - the disk that the files are meant for, which only makes their names unique
 */
export async function settleLog(page: Page, disk: string): Promise<void> {
  await page.evaluate(
    async (directory, files) => {
      const root = await navigator.storage.getDirectory();
      const logs = await root.getDirectoryHandle(directory, { create: true });
      for (const file of files) await logs.getFileHandle(file, { create: true });
    },
    LOG_DIRECTORY,
    Array.from({ length: SETTLED_FILES }, (_, index) => `1-${disk.replace('/', '_')}-${index}`),
  );
}

/** The size of the origin's logs in bytes. A log is empty unless its node runs or was killed. */
export function sizeOfLogs(page: Page): Promise<number> {
  return page.evaluate(async (directory) => {
    const logs = await (await navigator.storage.getDirectory()).getDirectoryHandle(directory);
    let size = 0;
    for await (const name of logs.keys()) {
      size += (await (await logs.getFileHandle(name)).getFile()).size;
    }
    return size;
  }, LOG_DIRECTORY);
}
