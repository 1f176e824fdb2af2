import { unpackTar } from 'modern-tar';
import { MemoryFiles } from './memory-files.ts';

/** Returns the regular files of a tar archive. */
export async function unpack(archive: ReadableStream<Uint8Array>): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  for (const { header, data } of await unpackTar(archive)) {
    if (header.type === 'file') files.write(`/${header.name}`, data ?? new Uint8Array());
  }
  return files;
}
