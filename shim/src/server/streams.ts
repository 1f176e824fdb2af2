import { concatenate } from '../concatenate.ts';
import { chunksOf } from '../disk/archive/source.ts';
import { readRange, sizeOf, type FrozenDisk } from '../disk/frozen/format.ts';

/** Bytes that are given to a compressor or decompressor at a time. */
const STEP = 256 << 10;

/** Bytes as the input of a compressor or decompressor. */
export function stepsOf(bytes: FrozenDisk): ReadableStream<Uint8Array<ArrayBuffer>> {
  let at = 0;
  return new ReadableStream({
    async pull(controller) {
      if (at >= sizeOf(bytes)) controller.close();
      // A copy, since streams refuse shared memory.
      else controller.enqueue(new Uint8Array(await readRange(bytes, at, (at += STEP))));
    },
  });
}

/** Reads a stream to its end, and joins its chunks after those that come `first`. */
export async function readAll(
  stream: ReadableStream<Uint8Array>,
  ...first: Uint8Array[]
): Promise<Uint8Array<ArrayBuffer>> {
  const chunks = [...first];
  for await (const chunk of chunksOf(stream)) chunks.push(chunk);
  return concatenate(chunks);
}
