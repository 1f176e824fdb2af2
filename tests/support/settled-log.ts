import type { Page } from 'puppeteer-core';
import { LOG_DIRECTORY } from '../../shim/src/disk/store/logged/opfs.ts';

/**
 * Adds a file that was created long ago to the origin's pool of write-ahead logs. In Chromium, a node
 * with `storage: 'opfs'` relies on a file only a minute after it was created.
 *
 * @param disk - the disk that the file is meant for, which only makes its name unique
 */
export async function settleLog(page: Page, disk: string): Promise<void> {
  await page.evaluate(
    async (directory, file) => {
      const root = await navigator.storage.getDirectory();
      const logs = await root.getDirectoryHandle(directory, { create: true });
      await logs.getFileHandle(file, { create: true });
    },
    LOG_DIRECTORY,
    `1-${disk.replace('/', '_')}`,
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
