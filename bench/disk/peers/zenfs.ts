/** The worker that does with ZenFS on IndexedDB what files.cc does; it has no way to run a program. */
import { configure, fs } from '@zenfs/core';
import { IndexedDB } from '@zenfs/dom';
import { answerWith } from '../../support/worker.ts';

/** A call by its name in files.cc, appends with fsync, or writing a file of so many MiB. */
export type ZenRequest =
  | 'pwrite-4096'
  | 'pread-4096'
  | 'stat'
  | 'open+close'
  | 'create+unlink'
  | 'readdir-100'
  | 'commits'
  | { readonly write: number };

const files = fs.promises;
const piece = 65536;

/** Milliseconds per call, over at least half a second. */
async function time(call: (i: number) => Promise<unknown>): Promise<number> {
  const start = performance.now();
  let count = 0;
  while (performance.now() - start < 500) await call(count++);
  return (performance.now() - start) / count;
}

async function measure(what: ZenRequest): Promise<number> {
  const storeName = crypto.randomUUID();
  await configure({ mounts: { '/': { backend: IndexedDB, storeName } } });
  const data = crypto.getRandomValues(new Uint8Array(piece));
  if (typeof what === 'object') {
    const file = await files.open('/large', 'w');
    const start = performance.now();
    for (let at = 0; at < what.write << 20; at += piece) await file.write(data, 0, piece, at);
    await file.sync();
    return performance.now() - start;
  }
  switch (what) {
    case 'pwrite-4096':
    case 'pread-4096': {
      await files.writeFile('/data', new Uint8Array(1 << 20));
      const file = await files.open('/data', 'r+');
      const call = what === 'pwrite-4096' ? file.write.bind(file) : file.read.bind(file);
      return time((i) => call(data, 0, 4096, (i * 4096) % (1 << 20)));
    }
    case 'stat':
      await files.writeFile('/data', data);
      return time(() => files.stat('/data'));
    case 'open+close':
      await files.writeFile('/data', data);
      return time(async () => (await files.open('/data', 'r')).close());
    case 'create+unlink':
      return time(async () => {
        await (await files.open('/short-lived', 'wx')).close();
        await files.unlink('/short-lived');
      });
    case 'readdir-100':
      await files.mkdir('/directory');
      for (let i = 0; i < 100; i++) await files.writeFile(`/directory/${i}`, new Uint8Array(0));
      return time(() => files.readdir('/directory'));
    case 'commits': {
      const file = await files.open('/log', 'w+');
      return time(async (i) => {
        await file.write(data, 0, 100, i * 100);
        await file.sync();
      });
    }
  }
}

answerWith(measure);
