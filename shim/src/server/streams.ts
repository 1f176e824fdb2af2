import { concatenate } from '../concatenate.ts';
import { chunksOf } from '../disk/archive/source.ts';

/** Reads a stream to its end, and joins its chunks after those that come `first`. */
export async function readAll(
  stream: ReadableStream<Uint8Array>,
  ...first: Uint8Array[]
): Promise<Uint8Array<ArrayBuffer>> {
  const chunks = [...first];
  for await (const chunk of chunksOf(stream)) chunks.push(chunk);
  return concatenate(chunks);
}
