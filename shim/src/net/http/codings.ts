/** Decompresses response bodies. Browsers do that only for the responses of their own network. */
import type { Host } from '../../host/host.ts';
import { HttpError } from './errors.ts';
import { listOf, type Field } from './message.ts';
import type { ByteStream } from './web-streams.ts';

/** The names that `DecompressionStream` has for HTTP's codings. Not every browser has the last two. */
const formats = new Map([
  ['gzip', 'gzip'],
  ['x-gzip', 'gzip'],
  ['deflate', 'deflate'],
  ['br', 'brotli'],
  ['zstd', 'zstd'],
]);

const NO_CODING =
  /^(|identity|none|binary|aws-chunked|[78]bit|utf-?8|(us-)?ascii|iso-8859-\d+|windows-\d+)$/;

/**
 * Whether a lower-case value means no coding. Some servers put a character set there, and object stores
 * the framing of the upload. Browsers ignore both.
 */
export function isNoCoding(coding: string): boolean {
  return NO_CODING.test(coding);
}

/** Whether browsers know this lower-case coding. */
export function isDecodable(coding: string): boolean {
  return formats.has(coding);
}

/** The content codings and transfer codings of a body, in the order in which they were applied. */
export function codingsOf(headers: readonly Field[]): string[] {
  const listed = (wanted: string): string[] =>
    listOf(headers, wanted).filter((coding) => !isNoCoding(coding));
  const transfer = listed('transfer-encoding');
  // The parser has removed this one.
  if (transfer.at(-1) === 'chunked') transfer.pop();
  return [...listed('content-encoding'), ...transfer];
}

/**
 * The body without its codings. An empty body stays empty.
 *
 * @throws HttpError for a coding that this browser cannot decode; the body is untouched then
 */
export function decoded(host: Host, body: ByteStream, codings: readonly string[]): ByteStream {
  return codings
    .map((coding) => formatOf(host, coding))
    .reduceRight((inner, format) => decompressed(host, inner, format), body);
}

/** Whether {@link decoded} can remove this lower-case coding here. */
export function canDecompress(host: Host, coding: string): boolean {
  return supportedFormat(host, coding) !== undefined;
}

function supportedFormat(host: Host, coding: string): CompressionFormat | undefined {
  // cast: the host rejects names that are not formats.
  const format = formats.get(coding) as CompressionFormat;
  try {
    host.decompressor(format);
    return format;
  } catch {
    return undefined;
  }
}

function formatOf(host: Host, coding: string): CompressionFormat {
  const format = supportedFormat(host, coding);
  if (format !== undefined) return format;
  throw new HttpError(
    'protocol',
    `it is encoded with “${coding}”, which was not requested and which this browser cannot decode in JavaScript`,
  );
}

function decompressed(host: Host, body: ByteStream, format: CompressionFormat): ByteStream {
  const input = body.getReader();
  let output: ReadableStreamDefaultReader<Uint8Array<ArrayBuffer>> | undefined;
  const forward = async (
    reader: typeof input,
    controller: ReadableStreamDefaultController<Uint8Array<ArrayBuffer>>,
  ): Promise<void> => {
    const { done, value } = await reader.read();
    if (done) controller.close();
    else controller.enqueue(value);
  };
  return new ReadableStream({
    async pull(controller) {
      if (output === undefined) {
        const first = await input.read();
        if (first.done) {
          controller.close();
          return;
        }
        // Some servers omit the zlib header, whose first byte names method 8. Browsers accept that.
        const isRaw = format === 'deflate' && (first.value[0] ?? 0) % 16 !== 8;
        output = new ReadableStream<Uint8Array<ArrayBuffer>>({
          start: (compressed) => compressed.enqueue(first.value),
          pull: (compressed) => forward(input, compressed),
          cancel: (reason) => input.cancel(reason),
        })
          .pipeThrough(host.decompressor(isRaw ? 'deflate-raw' : format))
          .getReader();
      }
      await forward(output, controller);
    },
    cancel: (reason) => input.cancel(reason),
  });
}
